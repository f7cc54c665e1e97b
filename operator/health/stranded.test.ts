import { expect, test } from '@jest/globals';
import { answers, silence, unknown } from '../../test/fixtures/pod-states.ts';
import { findStranded, type PlacedPod } from './stranded.ts';

const states = { unknown, answers, silent: silence({ reachable: false }), stalled: silence() };
const pod = (state: keyof typeof states, node = 'a'): PlacedPod => ({
  node,
  ignoredForMs: undefined,
  probe: states[state],
});
const ignored = (ignoredForMs: number, node?: string): PlacedPod => ({ ...pod('unknown', node), ignoredForMs });
const stranded = ignored(1_500);

test.each([
  ['whose node has only silent pods', [stranded, pod('answers', 'b')], [pod('silent')], true],
  ['on a node that may be busy, as it accepts connections', [stranded], [pod('stalled')], false],
  ['that such a node has ignored for long', [ignored(30_000)], [pod('stalled')], true],
  ['on a node where another answers', [stranded, pod('answers')], [pod('silent')], false],
  ['on a node of which nothing is known', [stranded, pod('silent', 'b')], [], false],
  ['that the kubelet may not have seen yet', [ignored(200)], [pod('silent')], false],
  ['that is not on a node yet', [{ ...stranded, node: undefined }], [{ ...pod('silent'), node: undefined }], false],
  ['that must wait, as others were stranded before', [stranded], [pod('silent'), stranded], false],
  ['that has waited so long that others do not matter', [ignored(2_000)], [pod('silent'), stranded], true],
])('a pod %s', (_, pods, takenOut, isStranded) => {
  expect(findStranded(pods, takenOut)).toEqual(isStranded ? [pods[0]] : []);
});
