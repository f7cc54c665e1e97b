import { workload } from 'tradewind';

const FEW = ['ada', 'bob', 'cy'];

/** Each visit races with itself and with the others for a few values. */
export default workload({
  visits: {
    async users({ id, post, random }) {
      const email = `${random.pick([id, ...FEW])}@example.com`;
      await Promise.all([id, random.pick(FEW)].map((userId) => post(`/users/${userId}/email`, { email })));
    },
    async editors({ id, post, random }) {
      const place = (pageId: string) => ({ pageId, slug: random.pick([id, id, id, null, ...FEW]) });
      await Promise.all([
        post('/placings', { runId: id, first: place(random.pick(FEW)), next: place(`${id}-next`) }),
        post('/pages', place(id)),
        post('/pages', place(random.pick(FEW))),
      ]);
    },
  },
});
