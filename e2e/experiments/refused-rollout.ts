import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { edit } from '../../test/planted-bugs/releases.ts';

// A release renames a field of an event of which none is stored. That is refused only while the old release can still store one.

await experiment(async (bed) => {
  const hotel = await installProject(bed, { example: 'hotel' });
  const change = (find: string, replace: string) => edit(hotel.folder, [{ file: 'contracts.ts', find, replace }]);
  change('Added: room', 'Added: room.extend({ floor: z.int().optional() })');
  const system = await launch(hotel, 'serve', { processes: 1 });
  change('floor:', 'storey:');
  const refusal = await hotel.with({ PORT: '0' }).tradewind('serve').catch(String);
  report('beside the old release', { holds: /floor.*renamed/s.test(refusal), says: refusal });
  await system.processes.shift()?.stop();
  const { isServing } = await system.add();
  report('after its stop', { holds: isServing, says: 'the new release serves' });
  report('ledger', await judgeLedger(hotel, []));
});
