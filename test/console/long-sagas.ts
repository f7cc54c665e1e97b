import { contract, id, saga, service, system, worker, z } from 'tradewind';
import clinics, { clinicService } from '../systems/clinic/system.ts';

const file = z.object({ fileId: id });
const paperwork = contract('paperwork-of-the-insurers', {
  commands: { Stamp: file, Unstamp: file },
  events: { Stamped: file, Unstamped: file, CountersignatureWasRefusedForGood: file },
});
const LONG_NAME = 'obtainthecountersignatureofthereinsurer';

/** Builds a saga of this many steps. Some have long names, compensations or a branch. */
function sagaOf(name: string, steps: number) {
  let built = saga(paperwork, name, { input: file, id: 'fileId' });
  for (let step = 1; step <= steps; step += 1) {
    const isLong = step % 5 === 0;
    const own = `${isLong ? LONG_NAME : 'stamp'}-${step}`;
    const rejected = isLong ? [paperwork.CountersignatureWasRefusedForGood] : [];
    const stamp = (before: typeof built) =>
      before.step(paperwork.Stamp, { name: own, done: paperwork.Stamped, rejected, mayStay: true });
    const undone = () => stamp(built).undo(paperwork.Unstamp, { name: `un${own}`, done: paperwork.Unstamped });
    if (step === 8) built = built.branch(LONG_NAME, { when: () => true, then: stamp }) as typeof built;
    else built = (step % 2 === 0 ? undone() : stamp(built)) as typeof built;
  }
  return built;
}

const parts = [
  worker(paperwork.Stamp, {
    run: (data) => (data.fileId === 'forged' ? paperwork.CountersignatureWasRefusedForGood : paperwork.Stamped)(data),
  }),
  worker(paperwork.Unstamp, { run: paperwork.Unstamped }),
  sagaOf('claim', 16),
  sagaOf('appeal', 40),
];

/** The clinics, extended by a service with long sagas. */
export default system('clinics', {
  platformRole: 'platform',
  services: [clinicService, service(paperwork, parts, { tenants: true })],
  tenants: true,
  roles: clinics.roles ?? [],
});
