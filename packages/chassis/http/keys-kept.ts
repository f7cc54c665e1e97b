/** How long the response to a request is kept under its key, unless a setting says otherwise. */
export const DEFAULT_KEYS_KEPT = '24h';
