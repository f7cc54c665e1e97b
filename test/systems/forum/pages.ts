import type { Tenants } from '@tradewind/core/tenants/tenants.ts';
import type { Unique } from '@tradewind/core/unique/rule.ts';
import { aggregate, contract, get, id, post, saga, service, webhook, z } from 'tradewind';

const place = z.object({ pageId: id, folder: z.string().default(''), slug: z.string().nullable() });
const pages = contract('pages', { commands: { Place: place, PlaceNext: place }, events: { Placed: place } });
const nowhere: { folder: string; slug: string | null } = { folder: '', slug: null };

/** Places two pages, which on one database is one commit. */
const placing = saga(pages, 'placing', { input: z.object({ runId: id, first: place, next: place }), id: 'runId' })
  .step(pages.Place, { data: ({ first }) => first, done: pages.Placed, mayStay: true })
  .step(pages.PlaceNext, { data: ({ next }) => next, done: pages.Placed, mayStay: true });

const imported = webhook(pages, 'imported', {
  path: '/webhooks/imported',
  headers: [],
  verify: ({ body }) => place.parse(JSON.parse(body.toString())),
  id: ({ pageId }) => pageId,
  handle: pages.Place,
});

/** Declares a release of the service that has this rule. */
export function pagesWith(unique?: Unique<typeof nowhere>, options: { tenants?: Tenants } = {}) {
  const page = aggregate(pages, 'page', {
    id: 'pageId',
    initial: nowhere,
    ...(unique && { unique }),
    decide: { Place: pages.Placed, PlaceNext: pages.Placed },
    evolve: { Placed: (_, { folder, slug }) => ({ folder, slug }) },
  });
  const routes = [post('/pages', pages.Place), post('/placings', placing), get('/placings/{id}', placing)];
  return service(pages, [page, ...(options.tenants ? [] : [imported]), ...routes], options);
}

export default pagesWith({ slug: ({ folder, slug }) => [folder, slug] });
