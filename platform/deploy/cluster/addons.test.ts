import { expect, test } from '@jest/globals';
import { useProjectFolder } from '../conformance/sample-project.ts';
import { installAddons } from './addons.ts';

const folder = useProjectFolder();

test.each([
  { deployment: 'kafka strimzi-cluster-operator', release: '', said: 'The namespace kafka has its own installation' },
  { deployment: 'strimzi strimzi-cluster-operator', release: 'secret/ours', said: 'Installing Strimzi' },
  { deployment: 'hotel kafka-entity-operator', release: '', said: 'Installing Strimzi' },
])("with Strimzi's API and the Deployment $deployment: $said", async ({ deployment, release, said }) => {
  folder.standIn('helm', '');
  folder.standIn(
    'kubectl',
    `case "$*" in
      *api-versions*) echo kafka.strimzi.io/v1 ;;
      *secrets*) echo ${release} ;;
      *--all-namespaces*) echo ${deployment} quay.io/strimzi/operator:1.2.0 ;;
    esac`,
  );
  const lines: string[] = [];
  await installAddons({ context: 'kind-sample', kind: 'sample', namespace: 'hotel' }, {}, (line) => lines.push(line));
  expect(lines[0]).toContain(said);
});
