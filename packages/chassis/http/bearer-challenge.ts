interface Challenge {
  /** The error code. Leave it out if the request had no token, as RFC 6750 asks. */
  error?: 'invalid_token' | 'insufficient_scope';
  description?: string;
  /** Roles that are allowed to make the request. */
  scope?: string[];
}

/** Returns the value of `WWW-Authenticate` for bearer tokens (RFC 6750, section 3). */
export function bearerChallenge({ error, description, scope }: Challenge = {}): string {
  const parameters = {
    realm: 'tradewind',
    error,
    // The RFC allows only these characters, not even escaped ones.
    error_description: description?.replaceAll(/[^\x20\x21\x23-\x5b\x5d-\x7e]/g, ''),
    scope: scope?.join(' '),
  };
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
  return `Bearer ${given.map(([name, value]) => `${name}="${value}"`).join(', ')}`;
}
