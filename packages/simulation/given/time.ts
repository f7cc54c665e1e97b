/** The instant at which every scenario begins, in epoch milliseconds. */
export const BEGINNING = Date.UTC(2030, 0, 1);
