/** Parses Kubernetes quantities (`250m`, `1.5Gi`, `2e3`) without intermediate rounding errors. */

const DECIMAL: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
const BINARY: Readonly<Record<string, number>> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40, Pi: 50, Ei: 60 };

/**
 * In thousandths, rounded up, as `Quantity.MilliValue` of k8s.io/apimachinery does: `250m` is 250, `1` is 1000.
 * @throws RangeError for an invalid quantity, which the API server would have rejected
 */
export const milliValue = (text: string): number => valueIn(text, 3);

/** In whole units, rounded up, as `Quantity.Value` does: `1Ki` is 1024, `1500m` is 2. @throws RangeError */
export const wholeValue = (text: string): number => valueIn(text, 0);

/** @param power  the result's unit is 10^-power */
function valueIn(text: string, power: number): number {
  const match = /^([+-]?)(\d*)(?:\.(\d*))?([eE][+-]?\d+|[KMGTPE]i|[numkMGTPE])?$/.exec(text);
  const [, sign = "", whole = "", fraction = "", suffix = ""] = match ?? [];
  if (match === null || `${whole}${fraction}` === "") throw new RangeError(`'${text}' is not a quantity`);
  const binary = BINARY[suffix];
  const decimal = DECIMAL[suffix] ?? (/^[eE]./.test(suffix) ? Number(suffix.slice(1)) : 0);
  const exponent = (binary === undefined ? decimal : 0) + power - fraction.length;
  let digits = BigInt(`${whole}${fraction}`);
  if (binary !== undefined) digits <<= BigInt(binary);
  const scale = 10n ** BigInt(Math.abs(exponent));
  const value =
    exponent >= 0 ? digits * scale : sign === "-" ? digits / scale : (digits + scale - 1n) / scale;
  return Number(sign === "-" ? -value : value);
}
