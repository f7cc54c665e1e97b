import { contract, defineRoute, part, post, saga, service, view, worker, z } from 'tradewind';
import { messageErrors } from 'tradewind/messages/errors.ts';

const visit = z.object({ visitId: z.string() });
const request = visit.extend({
  fault: z.enum(['worker', 'view', 'compensation']).optional(),
  guests: z.array(z.object({ name: z.string(), age: z.int() })).min(1),
  towels: z.boolean().default(false),
});
const spa = contract('spa', {
  commands: { Heat: request, Cool: request, Massage: request },
  events: { Asked: request, Heated: visit, Cooled: visit, Stuck: visit, Massaged: visit, Busy: visit },
});

/** Whether the faults have been ended by `POST /mend`. */
let mended = false;
const fails = ({ fault }: z.infer<typeof request>, where: typeof fault) => !mended && fault === where;

const treatment = saga(spa, 'treatment', { input: request, id: 'visitId', started: spa.Asked })
  .step(spa.Heat, { done: spa.Heated, timeout: '10m' })
  .undo(spa.Cool, { done: spa.Cooled, rejected: spa.Stuck })
  .step(spa.Massage, { done: spa.Massaged, rejected: spa.Busy, mayStay: true });

const visits = view('visits', {
  from: [spa],
  row: request,
  key: 'visitId',
  on: {
    Asked(_, asked) {
      if (fails(asked, 'view')) throw new Error('the <b>book</b> is wet');
      return asked;
    },
  },
});

const mend = defineRoute({
  method: 'POST',
  path: '/mend',
  operationId: 'mend',
  summary: 'End all faults.',
  tag: 'Spa',
  audience: 'public',
  roles: ['operator'],
  responses: { 204: { description: 'Mended.' } },
  problems: [],
  handle() {
    mended = true;
    return Promise.resolve({ status: 204 });
  },
});

export default service(spa, [
  worker(spa.Heat, {
    run(asked) {
      // This error makes a dead letter at once, and not after eight attempts.
      if (fails(asked, 'worker')) throw messageErrors.error('message-invalid', 'the boiler is cold');
      return spa.Heated(asked);
    },
  }),
  worker(spa.Cool, { run: (asked) => (fails(asked, 'compensation') ? spa.Stuck(asked) : spa.Cooled(asked)) }),
  worker(spa.Massage, { run: (asked) => (asked.fault === 'compensation' ? spa.Busy(asked) : spa.Massaged(asked)) }),
  treatment,
  visits,
  post('/treatments', treatment),
  part({ create: () => ({ routes: [mend] }) }),
]);
