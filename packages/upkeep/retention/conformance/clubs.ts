import {
  aggregate,
  contract,
  get,
  id,
  personal,
  post,
  projection,
  saga,
  schedule,
  service,
  system,
  tables,
  view,
  webhook,
  worker,
  z,
} from 'tradewind';

// A system that copies the text `mark` of each request into as many kinds of rows as it can, and whose parts can be removed.

export const REMOVABLE = ['survey', 'poll', 'notes', 'chat', 'renewal'] as const;

export interface Release {
  retention?: `${number}${'d' | 'm'}` | undefined;
  /** A saga with its worker, an aggregate, a view, a service and a schedule. They are listed as abandoned, unless `isUnlisted` is set. */
  removed?: readonly ((typeof REMOVABLE)[number] | 'book')[];
  isUnlisted?: boolean;
  keepsMembers?: boolean;
  /** Adds a saga that waits for the provider's delivery. */
  hasWelcome?: boolean;
}

/** The calls of the worker `Ask`. Each hangs until it is told whether to fail. */
export const lateCalls: ((fails: boolean) => void)[] = [];

const marked = z.object({ id, mark: z.string() });
const joining = marked.extend({ mail: personal(z.string(), { subject: 'id', erased: '' }) });
const order = marked.extend({ memberId: id });

const deskCommands = { Join: joining, Note: marked, Leave: marked, Renew: z.object({ runId: id }) };
const deskEvents = { Joined: joining, Noted: marked, Left: marked, Voted: marked };
const tillCommands = { Charge: marked, Ask: marked };
const tillEvents = { Charged: marked, Asked: marked, Thanked: marked };

const wholeDesk = contract('desk', { commands: { ...deskCommands, Vote: marked }, events: deskEvents });
const wholeTill = contract('till', { commands: { ...tillCommands, Thank: marked }, events: tillEvents });
const smallDesk = contract('desk', { commands: deskCommands, events: deskEvents }) as typeof wholeDesk;
const smallTill = contract('till', { commands: tillCommands, events: tillEvents }) as typeof wholeTill;
const chat = contract('chat', { commands: { Say: marked }, events: { Said: marked } });

function deskParts(desk: typeof wholeDesk, { removed = [], keepsMembers, hasWelcome }: Release) {
  const member = aggregate(desk, 'member', {
    id: 'id',
    initial: { mail: '' },
    ...(!keepsMembers && { closed: ({ mail }: { mail: string }) => mail === '' }),
    decide: { Join: desk.Joined, Note: desk.Noted, Leave: desk.Left },
    evolve: { Joined: (_, { mail }) => ({ mail }), Left: () => ({ mail: '' }) },
  });
  const poll = () => aggregate(desk, 'poll', { id: 'id', initial: {}, decide: { Vote: desk.Voted }, evolve: {} });
  return [
    post('/members', desk.Join),
    post('/farewells', desk.Leave),
    get('/members/{id}', member),
    webhook(desk, 'provider', {
      path: '/provider',
      headers: [],
      verify: ({ body }) => marked.extend({ account: id }).parse(JSON.parse(body.toString())),
      id: (delivery) => delivery.id,
      tenant: ({ account }) => account,
      handle: (delivery) => desk.Note(delivery),
    }),
    ...(removed.includes('renewal')
      ? []
      : [
          schedule('renewal', {
            key: 'id',
            startOn: desk.Joined,
            endOn: desk.Left,
            every: 'year',
            missed: 'all',
            send: desk.Renew,
          }),
        ]),
    ...(hasWelcome
      ? [saga(desk, 'welcome', { input: marked, id: 'id' }).waitFor(desk.Noted, { key: 'id', timeout: '1d' })]
      : []),
    worker(desk.Renew, { run: () => [] }),
    ...(removed.includes('poll') ? [] : [poll(), post('/polls', desk.Vote)]),
  ];
}

function sagaParts(till: typeof wholeTill, desk: typeof wholeDesk, { removed = [] }: Release) {
  const ordering = saga(till, 'order', { input: order, id: 'id' })
    .step(desk.Note, {
      done: desk.Noted,
      data: ({ memberId }) => ({ id: memberId, mark: '' }),
      attempts: Infinity,
      mayStay: true,
    })
    .step(till.Charge, { done: till.Charged, attempts: Infinity, mayStay: true });
  const inquiry = saga(till, 'inquiry', { input: marked, id: 'id' }).step(till.Ask, {
    done: till.Asked,
    attempts: 1,
    timeout: '1h',
    mayStay: true,
  });
  const survey = () =>
    saga(till, 'survey', { input: marked, id: 'id' }).step(till.Thank, {
      done: till.Thanked,
      attempts: Infinity,
      mayStay: true,
    });
  const ask = worker(till.Ask, {
    async run(data) {
      if (await new Promise((answer) => lateCalls.push(answer))) throw new Error(`nobody knows ${data.mark}`);
      return till.Asked(data);
    },
  });
  return [
    post('/orders', ordering),
    post('/inquiries', inquiry),
    worker(till.Charge, { run: (data) => till.Charged(data) }),
    ask,
    ...(removed.includes('survey')
      ? []
      : [post('/surveys', survey()), worker(till.Thank, { run: (data) => till.Thanked(data) })]),
  ];
}

function foldParts(till: typeof wholeTill, { removed = [] }: Release) {
  const listOf = (name: string) =>
    view(name, {
      from: [till],
      row: marked,
      key: 'id',
      by: ['mark'],
      expiresWith: 'till.order',
      on: { Charged: (_, data) => data },
    });

  const book = projection('book', {
    from: [till],
    into: tables({ migrations: { '1': 'create table sales (tenant text, id text, mark text)' } }),
    fills: ['sales'],
    expiresWith: { 'till.order': { key: 'id', remove: (db, of) => db.query('delete from sales where id = $1', [of]) } },
    on: { Charged: (db, sale) => db.query('insert into sales (id, mark) values ($1, $2)', [sale.id, sale.mark]) },
  });

  return [
    listOf('orders'),
    ...(removed.includes('book') ? [] : [book]),
    ...(removed.includes('notes') ? [] : [listOf('notes')]),
  ];
}

const talk = saga(chat, 'talk', { input: marked, id: 'id' }).step(chat.Say, {
  done: chat.Said,
  attempts: Infinity,
  mayStay: true,
});

const lines = view('lines', {
  from: [chat],
  row: marked,
  key: 'id',
  expiresWith: 'chat.talk',
  on: { Said: (_, data) => data },
});

export function clubs(release: Release) {
  const { retention, removed = [], isUnlisted } = release;
  const options = (names: Record<string, string[]>) => ({
    retention,
    tenants: true as const,
    abandoned: isUnlisted ? [] : removed.flatMap((each) => names[each] ?? []),
  });
  const desk = removed.includes('poll') ? smallDesk : wholeDesk;
  const till = removed.includes('survey') ? smallTill : wholeTill;
  const tillParts = [...sagaParts(till, desk, release), ...foldParts(till, release)];
  const chatParts = [post('/talks', talk), worker(chat.Say, { run: (data) => chat.Said(data) }), lines];
  const services = [
    service(desk, deskParts(desk, release), options({ poll: ['poll', 'Vote'], renewal: ['renewal'] })),
    service(till, tillParts, options({ survey: ['survey', 'Thank'], notes: ['notes'], book: ['tables'] })),
    ...(removed.includes('chat') ? [] : [service(chat, chatParts, options({}))]),
  ];
  return { ...system('clubs', { services, platformRole: 'platform', ...options({ chat: ['chat'] }) }), services };
}
