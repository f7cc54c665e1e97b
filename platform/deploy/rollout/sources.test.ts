import { beforeEach, expect, test } from '@jest/globals';
import { sampleSystem } from '../../../test/systems/sample-system.ts';
import { useProjectFolder } from '../conformance/sample-project.ts';
import { digestSources } from './sources.ts';

const folder = useProjectFolder();
const system = sampleSystem('rooms', 'bookings');
const TOOLS = ['console', 'ledger', 'operator', 'recover', 'tradewind-operator'];
const ONE_DATABASE = ['oneDatabase', 'oneDatabaseLedger'];
const ALL = ['gateway', 'rooms', 'bookings', ...TOOLS];

beforeEach(() => {
  folder.write('system.ts', "import './contracts.ts';");
  folder.write('contracts.ts', "import 'tradewind';");
  folder.write('prices.ts', '');
  folder.write('rooms/service.ts', "import '../contracts.ts';");
  folder.write('bookings/service.ts', "import '../contracts.ts'; await import('../prices.ts');");
  folder.write('insights/Dockerfile', '');
});

async function changedBy(change: () => void, next = system): Promise<string[]> {
  const before = await digestSources(folder.projectOf(system));
  change();
  const after = await digestSources(folder.projectOf(next));
  return [...after.keys()].filter((name) => before.get(name) !== after.get(name));
}

test.each([
  ['rooms/service.ts', ['rooms']],
  ['rooms/migrations/001.sql', ['rooms']],
  ['prices.ts', ['bookings']],
  ['contracts.ts', ['rooms', 'bookings', ...TOOLS]],
  ['package-lock.json', ALL],
  ['deploy/Dockerfile', ALL],
  ['deploy/values.yaml', []],
  ['README.md', []],
  ['rooms/service.test.ts', []],
  ['insights/main.py', []],
  ['.tradewind/platform.json', []],
])('a change of %s concerns %j', async (file, workloads) => {
  const whole = workloads.length > 0 ? ONE_DATABASE : [];
  expect(await changedBy(() => folder.write(file, '// changed'))).toEqual([...workloads, ...whole]);
});

test('a new service concerns the gateway and the tools, and no other service', async () => {
  const add = () => folder.write('billing/service.ts', '');
  expect(await changedBy(add, sampleSystem('rooms', 'bookings', 'billing'))).toEqual([
    'gateway',
    'billing',
    ...TOOLS,
    ...ONE_DATABASE,
  ]);
});
