/** What runs in the copying pods, in the volume's folder, by the programs that busybox and GNU both have. */

/** Made by the file system itself. */
const NOT_OURS = "-path ./lost+found -prune -o";

/**
 * The list that {@link readManifest} reads. Rights, owner and time belong to a file as much as its content; sockets do not: who opens one
 * makes it anew.
 */
export const LIST = `set -e
find . ${NOT_OURS} -type f -exec sha256sum {} + | sed 's/^\\([0-9a-f]\\{64\\}\\) [ *]/h \\1 /'
find . ${NOT_OURS} -type f -exec stat -c 'f %a:%u:%g:%s:%Y %n' {} +
find . ${NOT_OURS} -type d -exec stat -c 'd %a:%u:%g %n' {} + | sed 's/ \\.$/ .\\/./'
find . ${NOT_OURS} -type l -exec sh -c 'for p; do echo "l $(readlink "$p" | sha256sum | cut -c1-64) $p"; done' sh {} +
find . ${NOT_OURS} ! -type f ! -type d ! -type l ! -type s -exec stat -c 'o %f:%a:%u:%g %n' {} +
`;

/** A tar of what standard input names, nothing below it: each entry is named by itself. */
export const PACK = "tar -c -f - --no-recursion -T -";

/** Owners as numbers: the names of another system's accounts say nothing here. */
export const ADD = "tar -x -p -f - --numeric-owner";

export const REMOVE = 'while IFS= read -r p; do rm -rf -- "$p"; done';

/** Used and free, in KiB. */
export const USED = `echo "$(du -sk . | cut -f1) $(df -Pk . | tail -n 1 | awk '{print $4}')"`;
