import { createHash } from 'node:crypto';
import { aggregate, contract, get, id, identify, Refusal, route, router, service, view, z } from 'tradewind';
import { auth, SESSION_COOKIES } from './auth.ts';

const key = z.object({ keyId: id, userId: id });
const people = contract('people', { commands: { Issue: key, Revoke: key }, events: { Issued: key, Revoked: key } });

/** Events are kept and published, so they know an API key only by its digest. */
const keyIdOf = (secret: string) => createHash('sha256').update(secret).digest('hex');

const apiKey = aggregate(people, 'api-key', {
  id: 'keyId',
  initial: { userId: '', isValid: false },
  gone: ({ isValid }) => !isValid,
  decide: {
    Issue: people.Issued,
    Revoke(data, { isValid }) {
      if (!isValid) throw new Refusal('key-unknown', 'There is no such API key.');
      return people.Revoked(data);
    },
  },
  evolve: {
    Issued: (_, { userId }) => ({ userId, isValid: true }),
    Revoked: (state) => ({ ...state, isValid: false }),
  },
});

const keys = view('keys', {
  from: [people],
  row: key,
  key: 'keyId',
  by: ['userId'],
  on: { Issued: (_, data) => data, Revoked: () => undefined },
});

const whoCalls = identify({
  cookies: SESSION_COOKIES,
  headers: ['x-api-key'],
  uses: [auth, apiKey],
  async caller({ cookies, headers: { 'x-api-key': secret } }, { use }) {
    if (secret) {
      const found = await use(apiKey).load(keyIdOf(secret));
      // The keys of an erased user are still there, and must name nobody.
      return found && (await use(auth).findUser(found.state.userId)) && { customer: found.state.userId };
    }
    const customer = await use(auth).userOf(cookies);
    return customer ? { customer, roles: ['customer', 'logged-in'] } : undefined;
  },
});

/** Only a session manages keys, so that a stolen key cannot make further ones. */
const bySession = { roles: ['logged-in'], owner: 'userId' } as const;

export default service(people, [
  whoCalls,
  router(
    '/auth',
    ({ use }) =>
      (request, response) =>
        use(auth).handle(request, response),
    {
      uses: [auth],
      roles: [],
      checksCaller: true,
      headers: ['cookie', 'origin', 'x-forwarded-for'],
    },
  ),
  get('/api-keys', keys, { ...bySession, shows: ['keyId'] }),
  route('POST', '/api-keys', {
    ...bySession,
    key: 'none',
    uses: [apiKey],
    answers: { 201: z.object({ keyId: id, apiKey: z.string() }) },
    write: ({ caller, secret }) => people.Issue({ keyId: keyIdOf(secret()), userId: caller.id! }),
    answer: ({ id: keyId }, { secret }) => ({ status: 201, body: { keyId, apiKey: secret() } }),
  }),
  route('DELETE', '/api-keys/{keyId}', {
    ...bySession,
    uses: [apiKey],
    params: z.object({ keyId: id }),
    answers: { 204: null },
    refusals: { 'key-unknown': 404 },
    write: ({ caller, params }) => people.Revoke({ keyId: params.keyId, userId: caller.id! }),
    answer: () => ({ status: 204 }),
  }),
]);
