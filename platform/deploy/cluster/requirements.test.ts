import { expect, test } from '@jest/globals';
import { judgeMachine, type Machine } from './requirements.ts';

const fit: Machine = {
  versions: { docker: '28.1.0', kind: '0.33.0', kubectl: '1.34.4', helm: '4.2.2', skaffold: '2.24.0' },
  dockerAnswers: true,
  dockerMemoryBytes: 8.2e9,
  inotify: { max_user_instances: 512, max_user_watches: undefined },
};
const having = (versions: Partial<Machine['versions']>) => ({ versions: { ...fit.versions, ...versions } });

test.each<[Partial<Machine>, RegExp]>([
  [{}, /^$/],
  [having({ helm: '4.2.10', kind: '' }), /^$/],
  [having({ helm: '3.21.0', skaffold: '2.9.0' }), /^$/],
  [having({ skaffold: '2.9.0' }), /^note skaffold 2.9.0 .*install 2.19 or newer$/],
  [having({ helm: '4.2.1' }), /^risk helm 4.2.1 .*install 4.2.2 or newer$/],
  [having({ kind: '0.32.0' }), /^note kind 0.32.0 .*install 0.33 or newer$/],
  [having({ kind: '0.9.0' }), /^risk kind 0.9.0 /],
  [having({ kind: undefined, skaffold: undefined }), /^fatal kind .*install.*\nnote skaffold .*$/],
  [{ dockerAnswers: false, dockerMemoryBytes: undefined }, /^risk Docker's engine .*start it.*$/],
  [{ dockerMemoryBytes: 2 ** 31 }, /^risk Docker has 2.0 GB/],
  [{ dockerMemoryBytes: 6 * 2 ** 30 }, /^note Docker has 6.0 GB/],
  [{ inotify: { ...fit.inotify, max_user_instances: 128 } }, /^note .*sysctl fs.inotify.max_user_instances=512`$/],
])('a machine with %j is told %s', (differences, expected) => {
  const findings = judgeMachine({ ...fit, ...differences });
  expect(findings.map(({ weight, message }) => `${weight} ${message}`).join('\n')).toMatch(expected);
});
