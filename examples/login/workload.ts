import { workload } from 'tradewind';

const USERS = ['ada@example.com', 'bob@example.com', 'eve@example.com'];

/** The options of a request that has these headers in the place of a token. */
const by = (headers: Record<string, string>) => ({ customer: null, headers });

export default workload({
  visits: {
    async user({ get, post, send, random, sleep }) {
      const email = random.pick(USERS);
      const { cookie } = await post('/auth/sign-in/email', { email }, by({}));
      if (!cookie) return;
      const session = by({ cookie });
      await post('/notes', { text: `${email} in a browser` }, session);
      const { status, body } = await post('/api-keys', undefined, session);
      if (status !== 201) return;
      const key = by({ 'x-api-key': body.apiKey });
      await post('/notes', { text: `${email} by a key` }, key);
      await get('/notes', key);
      const revoked = await send('DELETE', `/api-keys/${body.keyId}`, undefined, session);
      const loggedOut = await post('/auth/sign-out', {}, session);
      await sleep('2s');
      if (revoked.status === 204) await post('/notes', { text: 'too late' }, key);
      if (loggedOut.status === 200) await post('/notes', { text: 'too late' }, session);
    },
  },
  checks: {
    'users see only what they have written with a valid session or key': async ({ get }) => {
      for (const email of USERS) {
        const { items } = (await get('/notes', { customer: email })).body;
        const wrong = items.find(({ text }: { text: string }) => !text.startsWith(email));
        if (wrong) return `${email} sees "${wrong.text}"`;
      }
      return true;
    },
  },
});
