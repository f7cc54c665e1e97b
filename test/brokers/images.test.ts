import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { imageOf, versionOf } from './images.ts';

interface Values {
  postgres: { image?: string };
  rabbitmq: { image?: string };
  kafka: { version?: string };
}

const text = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
const valuesOf = (file: string) => parse(text(`charts/platform/${file}`), { merge: true }) as Values;
const here = { postgres: imageOf('postgres', {}), rabbitmq: imageOf('rabbitmq', {}), kafka: versionOf('kafka') };

test('charts run the servers that compose runs; for production they are named to the patch', () => {
  const { postgres, rabbitmq, kafka } = valuesOf('values.yaml');
  expect({ postgres: postgres.image, rabbitmq: rabbitmq.image, kafka: kafka.version }).toEqual(here);
  const production = valuesOf('values-production.yaml');
  expect(production.kafka.version).toBeUndefined();
  for (const server of ['postgres', 'rabbitmq'] as const) {
    const [name = '', variant] = here[server].split('-');
    expect(production[server].image).toMatch(new RegExp(`^${name}\\.\\d+${variant ? `-${variant}` : ''}$`));
  }
});

test('what is read about compose names its servers', () => {
  const minor = (version: string) => version.split('.').slice(0, 2).join('.');
  for (const name of [
    `Kafka ${minor(here.kafka)}`,
    `RabbitMQ ${versionOf('rabbitmq')}`,
    `PostgreSQL ${versionOf('postgres')}`,
  ])
    expect(text('docs/operate/compose.md')).toContain(name);
});

test('another image can be tried by the variable that compose.yaml has for it', () => {
  expect(imageOf('rabbitmq', { RABBITMQ_IMAGE: 'rabbitmq:4.3-management' })).toBe('rabbitmq:4.3-management');
});
