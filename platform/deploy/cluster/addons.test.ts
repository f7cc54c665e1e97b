import { readFileSync } from 'node:fs';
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

test("each addon's CRDs are applied from its chart before the release is upgraded", async () => {
  for (const program of ['helm', 'kubectl']) folder.standIn(program, `echo "$@" >>'${folder.at('calls')}'`);
  await installAddons({ context: 'kind-sample', kind: 'sample', namespace: 'hotel' }, { STRIMZI: '9.9.9' }, () => {});
  const calls = readFileSync(folder.at('calls'), 'utf8').split('\n');
  expect(calls.filter((call) => / (pull|apply|upgrade) /.test(call))).toEqual([
    expect.stringMatching(/ pull .*strimzi-kafka-operator --version 9\.9\.9 /),
    expect.stringMatching(/ apply --server-side .*strimzi-kafka-operator\/crds$/),
    expect.stringMatching(/ upgrade --install strimzi-cluster-operator .*--version 9\.9\.9 /),
    expect.stringMatching(/ pull kube-prometheus-stack /),
    expect.stringMatching(/ apply --server-side .*kube-prometheus-stack\/charts\/crds\/crds$/),
    expect.stringMatching(/ upgrade --install kube-prometheus-stack /),
  ]);
});
