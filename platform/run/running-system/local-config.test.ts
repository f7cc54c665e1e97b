import path from 'node:path';
import { expect, test } from '@jest/globals';
import { sampleSystem } from '../../../test/systems/sample-system.ts';
import { readLocalConfig } from './local-config.ts';

const system = sampleSystem('rooms', 'bookings');

test.each([{}, { PORT: '', DATA: '' }])('port and data folder have defaults with %j', (env) => {
  expect(readLocalConfig(system, env)).toEqual({ port: 8080, data: path.resolve('.tradewind'), env });
});

test.each(['-1', '65536', '80a', '1e3', ' 8080', '0x50'])('PORT=%s is refused in one line', (text) => {
  expect(() => readLocalConfig(system, { PORT: text })).toThrow(/^PORT must be a whole number from 0 to 65535, not "/);
});

test('a wrong setting of the gateway or of a service is told in a line', () => {
  expect(() => readLocalConfig(system, { CORS_ORIGINS: 'https://shop.example, capacitor://localhost' })).not.toThrow();
  expect(() => readLocalConfig(system, { CORS_ORIGINS: 'shop.example' })).toThrow(
    /^CORS_ORIGINS: must be origins such as [^\n]+$/,
  );
  expect(() => readLocalConfig(system, { MOOD: 'yes' })).toThrow(/^MOOD: [^\n]+$/);
});

test('REPLICAS counts for every service, or for those that the system names', () => {
  const env = { REPLICAS: '3' };
  expect(readLocalConfig(system, env).replicas).toEqual({ rooms: 3, bookings: 3, gateway: 2 });
  expect(readLocalConfig({ ...system, replicated: ['rooms'] }, env).replicas).toEqual({ rooms: 3, gateway: 2 });
});
