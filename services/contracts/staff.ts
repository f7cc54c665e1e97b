/** The actor that customers see instead of a shop operator's id, which may be a login or an email address. */
export const STAFF = 'operator:staff';
