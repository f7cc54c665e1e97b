import type { Folder } from '../resources.ts';

interface SecretKey {
  name: string;
  key: string;
}

/** The fields of an ObjectStore's `configuration` that say how its bucket is reached. */
export interface StoreConfiguration {
  destinationPath: string;
  endpointURL?: string;
  endpointCA?: SecretKey;
  s3Credentials?: Partial<Record<keyof typeof S3, SecretKey>> & { inheritFromIAMRole?: boolean };
  googleCredentials?: { applicationCredentials?: SecretKey; gkeEnvironment?: boolean };
  azureCredentials?: Partial<Record<keyof typeof AZURE, SecretKey>> & {
    inheritFromAzureAD?: boolean;
    useDefaultAzureCredentials?: boolean;
  };
}

/** What Barman's programs need to reach a folder. */
export interface Access {
  args: string[];
  env: Record<string, string>;
  /** The variables whose values are in Secrets. */
  secrets: Record<string, SecretKey>;
}

const S3 = {
  accessKeyId: 'AWS_ACCESS_KEY_ID',
  secretAccessKey: 'AWS_SECRET_ACCESS_KEY',
  region: 'AWS_DEFAULT_REGION',
  sessionToken: 'AWS_SESSION_TOKEN',
};
const AZURE = {
  connectionString: 'AZURE_STORAGE_CONNECTION_STRING',
  storageAccount: 'AZURE_STORAGE_ACCOUNT',
  storageKey: 'AZURE_STORAGE_KEY',
  storageSasToken: 'AZURE_STORAGE_SAS_TOKEN',
};
/** The plugin writes Google's key into this file of its container. */
const GOOGLE_KEY = '/controller/.application_credentials.json';

/** Gives Barman the same options and variables as the plugin does. */
export function accessTo({ barmanObjectName, serverName }: Folder, store: StoreConfiguration): Access {
  const { args, env, secrets } = providerOf(store, `/barman-certificates/${barmanObjectName}/barman-ca.crt`);
  const endpoint = store.endpointURL ? [`--endpoint-url=${store.endpointURL}`] : [];
  return { args: [...args, ...endpoint, '--', store.destinationPath, serverName], env, secrets };
}

function providerOf(store: StoreConfiguration, authority: string): Access {
  const { s3Credentials: s3, azureCredentials: azure, googleCredentials: google } = store;
  const trust = (variable: string) => (store.endpointCA ? { [variable]: authority } : {});
  if (s3) {
    const secrets = s3.inheritFromIAMRole ? {} : secretsOf(s3, S3);
    return { args: ['--cloud-provider=aws-s3'], env: trust('AWS_CA_BUNDLE'), secrets };
  }
  if (azure) {
    const identity = identityOf(azure);
    const secrets = identity.length > 0 ? {} : secretsOf(azure, AZURE);
    return { args: ['--cloud-provider=azure-blob-storage', ...identity], env: trust('REQUESTS_CA_BUNDLE'), secrets };
  }
  const env: Access['env'] = google?.applicationCredentials ? { GOOGLE_APPLICATION_CREDENTIALS: GOOGLE_KEY } : {};
  return { args: ['--cloud-provider=google-cloud-storage'], env, secrets: {} };
}

function identityOf(azure: NonNullable<StoreConfiguration['azureCredentials']>): string[] {
  if (azure.useDefaultAzureCredentials) return ['--credential=default'];
  return azure.inheritFromAzureAD ? ['--credential=managed-identity'] : [];
}

function secretsOf<Field extends string>(
  credentials: Partial<Record<NoInfer<Field>, SecretKey>>,
  variables: Record<Field, string>,
): Access['secrets'] {
  const pairs = Object.entries<string>(variables).flatMap(([field, variable]) => {
    const source = credentials[field as Field];
    return source ? [[variable, source] as const] : [];
  });
  return Object.fromEntries(pairs);
}
