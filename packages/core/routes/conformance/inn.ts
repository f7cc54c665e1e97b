import { aggregate, answer, ask, contract, id, Refusal, route, saga, service, system, view, z } from 'tradewind';

// An inn whose HTTP API has a shape of its own. Rooms are stored by a generated id, and addressed by their number.

export const prices = contract('prices', {
  questions: { Rate: { question: z.object({ beds: z.int() }), answer: z.object({ cents: z.int() }) } },
});

const details = z.object({ number: z.int().min(1), beds: z.int().min(1).max(9) });
const named = z.object({ roomId: id });
const opened = details.extend({ roomId: id, cents: z.int() });
const changed = details.partial().extend({ roomId: id });
export const inn = contract('inn', {
  commands: { Open: opened, Change: changed, Close: named, Air: named },
  events: { Opened: opened, Changed: changed, Closed: named, Aired: named },
});

export const room = aggregate(inn, 'room', {
  id: 'roomId',
  initial: { isOpen: false, number: 0, beds: 0, cents: 0, airings: 0 },
  unique: { number: ({ isOpen, number }) => isOpen && number },
  decide: {
    Open: inn.Opened,
    Change: (change, { isOpen }) => (isOpen ? inn.Changed(change) : refuseUnknown()),
    Close: (close, { isOpen }) => (isOpen ? inn.Closed(close) : refuseUnknown()),
    Air: inn.Aired,
  },
  evolve: {
    Opened: (state, { number, beds, cents }) => ({ ...state, isOpen: true, number, beds, cents }),
    Changed: (state, { number = state.number, beds = state.beds }) => ({ ...state, number, beds }),
    Closed: (state) => ({ ...state, isOpen: false }),
    Aired: (state) => ({ ...state, airings: state.airings + 1 }),
  },
});

export const rooms = view('rooms', {
  from: [inn],
  row: opened,
  key: 'roomId',
  by: ['beds'],
  on: { Opened: (_, data) => data, Closed: () => undefined },
});

const staying = z.object({ stayId: id, guest: id, nights: z.int().min(1) });
export const stay = saga(inn, 'stay', { input: staying, id: 'stayId' }).wait(({ nights }) => `${nights}s`);

export const rate = ask(prices.Rate);

function refuseUnknown(): never {
  throw new Refusal('room-unknown', 'There is no such room.');
}

const roomBody = z.object({ room: details.extend({ cents: z.int() }) });
const byNumber = { params: z.object({ number: z.int() }), refusals: { 'room-unknown': 404, 'value-taken': 422 } };
const stayBody = z.object({ id: z.string(), outcome: z.string().optional() });
const ofGuests = { owner: 'guest', refusals: { 'stay-unknown': 404 } };

export const innService = service(inn, [
  route('POST', '/rooms', {
    roles: ['manager', 'operator'],
    shared: true,
    uses: [room, rate],
    body: z.object({ room: details }),
    answers: { 201: roomBody },
    refusals: { 'value-taken': 422, 'request-invalid': 400 },
    async write({ body }, { use, newId }) {
      const { cents } = await use(rate)({ beds: body.room.beds });
      return inn.Open({ roomId: newId(), ...body.room, cents });
    },
    answer: ({ state, version }) => ({
      status: 201,
      headers: { Location: `/rooms/${state.number}` },
      body: { room: state },
      version,
    }),
  }),
  route('GET', '/rooms/{number}', {
    ...byNumber,
    roles: [],
    shared: true,
    uses: [room],
    answers: { 200: roomBody },
    async read({ params }, { use }) {
      const { state, version } = (await use(room).find('number', params.number)) ?? refuseUnknown();
      return { status: 200, body: { room: state }, version };
    },
  }),
  route('PATCH', '/rooms/{number}', {
    ...byNumber,
    uses: [room],
    body: z.object({ room: details.partial() }),
    answers: { 200: roomBody },
    async write({ params, body }, { use }) {
      const found = (await use(room).find('number', params.number)) ?? refuseUnknown();
      return inn.Change({ roomId: found.id, ...body.room });
    },
    answer: ({ state, version }) => ({ status: 200, body: { room: state }, version }),
  }),
  route('DELETE', '/rooms/{number}', {
    ...byNumber,
    uses: [room],
    answers: { 204: null },
    async write({ params }, { use }) {
      const found = (await use(room).find('number', params.number)) ?? refuseUnknown();
      return inn.Close({ roomId: found.id });
    },
    answer: () => ({ status: 204 }),
  }),
  route('POST', '/rooms/{number}/airings', {
    ...byNumber,
    uses: [room],
    answers: { 200: z.object({ airings: z.int() }) },
    async write({ params }, { use }) {
      const found = await use(room).find('number', params.number);
      return found && inn.Air({ roomId: found.id });
    },
    answer: (written) => ({ status: 200, body: { airings: written?.state.airings ?? 0 } }),
  }),
  route('GET', '/rooms', {
    roles: [],
    shared: true,
    uses: [rooms],
    query: z.object({ beds: z.int().optional() }),
    answers: { 200: z.array(details) },
    read: async ({ query }, { use }) => ({
      status: 200,
      body: (await use(rooms).list({ where: { beds: query.beds } })).items,
    }),
  }),
  route('PUT', '/wings/{roomId}', {
    uses: [room, rooms],
    body: details,
    answers: { 200: z.array(z.int()), 202: null },
    write: ({ params, body }) => inn.Open({ ...params, ...body, cents: 0 }),
    answer: () => ({ status: 202 }),
    read: async (_, { use }) => ({ status: 200, body: (await use(rooms).list()).items.map(({ number }) => number) }),
  }),
  route('POST', '/stays', {
    ...ofGuests,
    uses: [stay],
    body: z.object({ guest: id, nights: z.int().min(1).max(9) }),
    answers: { 201: stayBody },
    write: ({ body }, { newId }) => ({ start: stay, input: { stayId: newId(), ...body } }),
    answer: ({ id }) => ({ status: 201, headers: { location: `/stays/${id}` }, body: { id } }),
  }),
  route('DELETE', '/stays/{id}', {
    ...ofGuests,
    uses: [stay],
    answers: { 204: null },
    write: ({ params }) => ({ cancel: stay, id: params.id }),
    answer: () => ({ status: 204 }),
  }),
  route('GET', '/stays/{id}', {
    ...ofGuests,
    uses: [stay],
    answers: { 200: stayBody },
    async read({ params }, { use }) {
      const progress = await use(stay).load(params.id);
      if (!progress) throw new Refusal('stay-unknown', 'There is no such stay.');
      return { status: 200, body: progress };
    },
  }),
]);

export const pricesService = service(prices, [answer(prices.Rate, { run: ({ beds }) => ({ cents: beds * 5_000 }) })]);

export default system('inn', {
  services: [innService, pricesService],
  roles: ['manager'],
  errors: { error: { status: '{status}', message: '{detail}', fields: '{fields}' } },
});
