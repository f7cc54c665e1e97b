/** The header with the console's secret. `Authorization` is left to a proxy that has a login of its own. */
export const SECRET_HEADER = 'x-console-secret';
