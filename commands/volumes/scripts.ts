/** Scripts that run in the volume's folder in the copy pods. They work with both busybox and GNU tools. */

/** The file system creates this folder itself. */
const SKIP_LOST_FOUND = "-path ./lost+found -prune -o";

/**
 * Prints the list that {@link readManifest} parses. It covers content, mode, owner and modification time. Sockets are
 * skipped, because the program that listens on one creates it again.
 */
export const LIST = `set -e
find . ${SKIP_LOST_FOUND} -type f -exec sha256sum {} + | sed 's/^\\([0-9a-f]\\{64\\}\\) [ *]/h \\1 /'
find . ${SKIP_LOST_FOUND} -type f -exec stat -c 'f %a:%u:%g:%s:%Y %n' {} +
find . ${SKIP_LOST_FOUND} -type d -exec stat -c 'd %a:%u:%g %n' {} + | sed 's/ \\.$/ .\\/./'
find . ${SKIP_LOST_FOUND} -type l -exec sh -c 'for p; do echo "l $(readlink "$p" | sha256sum | cut -c1-64) $p"; done' sh {} +
find . ${SKIP_LOST_FOUND} ! -type f ! -type d ! -type l ! -type s -exec stat -c 'o %f:%a:%u:%g %n' {} +
`;

/** Archives the paths on stdin. It does not recurse, because every entry is listed individually. */
export const PACK = "tar -c -f - --no-recursion -T -";

/** Uses numeric owners, because user names differ between systems. */
export const ADD = "tar -x -p -f - --numeric-owner";

export const REMOVE = 'while IFS= read -r p; do rm -rf -- "$p"; done';

/** Prints the used and free space in KiB. */
export const USED = `echo "$(du -sk . | cut -f1) $(df -Pk . | tail -n 1 | awk '{print $4}')"`;
