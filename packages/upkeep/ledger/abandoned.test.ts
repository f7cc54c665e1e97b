import { expect, test } from '@jest/globals';
import { aggregate, contract, id, post, router, service, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';

test('in a service with a router, an event that no schema knows is a breach unless it is abandoned', async () => {
  const data = z.object({ id });
  const before = contract('rooms', { commands: { Restock: data }, events: { Added: data, Restocked: data } });
  const minibar = aggregate(before, 'minibar', {
    id: 'id',
    initial: {},
    decide: { Restock: before.Restocked },
    evolve: {},
  });
  const uploads = router('/uploads', () => (_, response) => void response.end());
  const bed = new SystemTestBed();
  const pod = await bed.start(service(before, [minibar, uploads, post('/minibars', before.Restock)] as never));
  await bed.request(pod, 'POST /minibars', { body: { id: 'm1' } });
  const after = (abandoned: string[]) =>
    service(contract('rooms', { events: { Added: data } }), [uploads] as never, { abandoned });
  await expectLedgerToHold(bed, after(['minibar', 'Restock', 'Restocked']));
  await expect(expectLedgerToHold(bed, after([]))).rejects.toThrow('no schema knows');
  await bed.stop();
});
