import { expect, test } from '@jest/globals';
import { accessTo, type Access, type StoreConfiguration } from './access.ts';

const key = { name: 'bucket', key: 'k' };

test.each<[Partial<StoreConfiguration>, string[], Partial<Access>]>([
  [
    { s3Credentials: { accessKeyId: key, secretAccessKey: key }, endpointURL: 'https://s3', endpointCA: key },
    ['--cloud-provider=aws-s3', '--endpoint-url=https://s3'],
    {
      env: { AWS_CA_BUNDLE: '/barman-certificates/database/barman-ca.crt' },
      secrets: { AWS_ACCESS_KEY_ID: key, AWS_SECRET_ACCESS_KEY: key },
    },
  ],
  [{ s3Credentials: { inheritFromIAMRole: true } }, ['--cloud-provider=aws-s3'], {}],
  [
    { azureCredentials: { connectionString: key } },
    ['--cloud-provider=azure-blob-storage'],
    { secrets: { AZURE_STORAGE_CONNECTION_STRING: key } },
  ],
  [
    { azureCredentials: { inheritFromAzureAD: true } },
    ['--cloud-provider=azure-blob-storage', '--credential=managed-identity'],
    {},
  ],
  [
    { googleCredentials: { applicationCredentials: key } },
    ['--cloud-provider=google-cloud-storage'],
    { env: { GOOGLE_APPLICATION_CREDENTIALS: '/controller/.application_credentials.json' } },
  ],
  [{ googleCredentials: { gkeEnvironment: true } }, ['--cloud-provider=google-cloud-storage'], {}],
])('Barman reaches the store %j', (store, options, more) => {
  const folder = { barmanObjectName: 'database', serverName: 'database.2' };
  const args = [...options, '--', 'b://c/d', 'database.2'];
  expect(accessTo(folder, { destinationPath: 'b://c/d', ...store })).toEqual({ args, env: {}, secrets: {}, ...more });
});
