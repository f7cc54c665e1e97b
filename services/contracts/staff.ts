/** What a customer reads in the place of an operator's id, which may be a login or an address. */
export const STAFF = 'operator:staff';
