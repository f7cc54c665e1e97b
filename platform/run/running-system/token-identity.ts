/** Issuer and audience of the local issuer's tokens. */
export const tokenIdentity = { issuer: 'tradewind-local', audience: 'tradewind' };
