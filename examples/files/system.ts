import { system, workload } from 'tradewind';

export default system('files', {
  services: ['./files.ts'],
  workload: workload({
    visits: {
      async owner({ get, post, send, random }) {
        const customer = random.pick(['ada', 'bob']);
        const { body } = await post('/files', { type: 'image/png', bytes: 1_000 }, { customer });
        await get(`/files/${body.fileId}/upload`, { customer });
        await get(`/files/${body.fileId}/download`, { customer: 'eve' });
        if (random.chance(0.5)) await send('DELETE', `/files/${body.fileId}`, undefined, { customer });
      },
    },
  }),
});
