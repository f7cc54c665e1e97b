const FINE = 1.1;

/**
 * Finds the highest rate that the platform keeps up with: doubles the rate until it does not, then bisects to 10 %.
 * @param keepsUp tries one rate. @returns 0 if the platform does not even keep up with one order a second
 */
export async function highestRate(first: number, keepsUp: (rate: number) => Promise<boolean>): Promise<number> {
  let [good, bad] = [0, first];
  while (await keepsUp(bad)) [good, bad] = [bad, 2 * bad];
  while (bad / good > FINE && bad - good > 1) {
    const middle = Math.round((good + bad) / 2);
    if (await keepsUp(middle)) good = middle;
    else bad = middle;
  }
  return good;
}
