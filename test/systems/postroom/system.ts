import { createHmac } from 'node:crypto';
import {
  aggregate,
  contract,
  get,
  id,
  port,
  post,
  Refusal,
  saga,
  service,
  system,
  webhook,
  worker,
  z,
} from 'tradewind';

export const PATH = '/webhooks/mail';
export const BODY_LIMIT = 2_000_000;
export const sign = (body: string | Buffer) => ({
  'X-Signature': createHmac('sha256', 'secret').update(body).digest('hex'),
});

const mail = z.object({ mailId: id });
const letter = mail.extend({ text: z.string() });
export const postroom = contract('postroom', {
  commands: { Draft: letter, Open: mail, Click: mail, Send: mail },
  events: { Drafted: letter, Opened: mail, Clicked: mail, Sent: mail, Arrived: mail },
});

const mails = aggregate(postroom, 'mail', {
  id: 'mailId',
  initial: { opens: 0, clicks: 0 },
  decide: {
    Draft: (data) => postroom.Drafted(data),
    Open: (data) => postroom.Opened(data),
    Click(data, { opens }) {
      if (opens === 0) throw new Refusal('mail-unopened', 'The mail was not opened.');
      return postroom.Clicked(data);
    },
  },
  evolve: {
    Opened: (state) => ({ ...state, opens: state.opens + 1 }),
    Clicked: (state) => ({ ...state, clicks: state.clicks + 1 }),
  },
});

/** One event of the provider. It says one or more things of a mail. */
export interface Notice {
  id: string;
  mailId: string;
  says: ('Open' | 'Click' | 'Arrived')[];
}

const provider = webhook(postroom, 'mail', {
  path: PATH,
  headers: ['X-Signature'],
  bodyLimit: BODY_LIMIT,
  verify: ({ body, headers }) =>
    sign(body)['X-Signature'] === headers['X-Signature'] &&
    (JSON.parse(body.toString()) as { notices: Notice[]; challenge?: string; plainToken?: string }),
  challenge: {
    inQuery: (query) => query['validationToken'] ?? (query['hub.verify_token'] === 'secret' && query['hub.challenge']),
    inDelivery: ({ challenge, plainToken }) => challenge ?? (plainToken !== undefined && { plainToken }),
  },
  split: ({ notices }) => notices,
  id: (notice) => notice.id,
  key: 'mailId',
  handle: ({ mailId, says }) => says.map((type) => postroom[type]({ mailId })),
});

const mailer = port<{ send(mailId: string): Promise<void> }>('mailer', {
  open: () => ({ send: async () => undefined }),
  simulate: ({ deliver }) => ({
    async send(mailId) {
      const notices: Notice[] = [{ id: `arrived-${mailId}`, mailId, says: ['Arrived', 'Open', 'Click'] }];
      const body = JSON.stringify({ notices });
      deliver(mailId.startsWith('astray') ? '/webhooks/other' : PATH, body, () => sign(body), { after: '10m' });
    },
  }),
});

const sender = worker(postroom.Send, {
  uses: [mailer],
  async run({ mailId }, { use }) {
    await use(mailer).send(mailId);
    return postroom.Sent({ mailId });
  },
});

const mailing = saga(postroom, 'mailing', { input: mail, id: 'mailId' })
  .step(postroom.Send, { done: postroom.Sent, mayStay: true })
  .waitFor(postroom.Arrived, { key: 'mailId', timeout: '30d' });

export const postroomService = service(postroom, [
  provider,
  mails,
  sender,
  post('/mailings', mailing),
  get('/mailings/{id}', mailing),
  post('/letters', postroom.Draft, { roles: [], bodyLimit: BODY_LIMIT, shared: true, takes: 'all', shows: 'all' }),
  post('/postcards', postroom.Draft, { roles: [], shared: true, takes: 'all', shows: 'all' }),
  get('/mails/{id}', mails),
]);

export default system('post', { services: [postroomService], workload: './workload.ts' });
