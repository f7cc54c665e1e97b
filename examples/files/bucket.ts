import { port, settings, z } from 'tradewind';
import { openFolder } from './folder.ts';
import { LINK_SECONDS, type Bucket } from './link.ts';
import { openS3 } from './s3.ts';

const place = settings({
  S3_BUCKET: z.string().optional(),
  S3_REGION: z.string().default('us-east-1'),
  /** For a server other than Amazon's. Browsers must reach this address too. */
  S3_ENDPOINT: z.url().optional(),
  /** Without these two, the client finds its credentials as Amazon's tools do. */
  S3_ACCESS_KEY_ID: z.string().optional(),
  S3_SECRET_ACCESS_KEY: z.string().optional(),
  /** For a laptop, in the place of a bucket. */
  FILES_FOLDER: z.string().optional(),
});

/** Returns the folder of a person's files. Its name is in hex, so that no id can lead out of it. */
export function folderOf({ id, tenant = '' }: { id: string; tenant?: string | undefined }): string {
  return `${Buffer.from(JSON.stringify([tenant, id])).toString('hex')}/`;
}

/** The place of the files. Their bytes go straight between the client and the bucket, by links that this port signs. */
export const bucket = port<Bucket>('bucket', {
  uses: [place],
  open({ use }) {
    const { S3_BUCKET, S3_REGION, S3_ENDPOINT, S3_ACCESS_KEY_ID, S3_SECRET_ACCESS_KEY = '', FILES_FOLDER } = use(place);
    const credentials = S3_ACCESS_KEY_ID
      ? { accessKeyId: S3_ACCESS_KEY_ID, secretAccessKey: S3_SECRET_ACCESS_KEY }
      : undefined;
    if (S3_BUCKET) return openS3(S3_BUCKET, { region: S3_REGION, endpoint: S3_ENDPOINT, credentials });
    if (FILES_FOLDER) return openFolder(FILES_FOLDER);
    throw new Error('set S3_BUCKET, or on a laptop FILES_FOLDER');
  },
  simulate({ runtime: { random } }) {
    const link = async ({ path }: { path: string }) => ({
      url: `https://bucket.invalid/${path}`,
      headers: {},
      seconds: LINK_SECONDS,
    });
    return {
      newKey: () => Buffer.from(random.id().padEnd(32)).subarray(0, 32).toString('base64'),
      linkToUpload: link,
      linkToDownload: link,
      has: async () => true,
      list: async () => [],
      remove: async () => undefined,
    };
  },
  people: {
    export: (files, person) => files.list(folderOf(person)),
    async erase(files, person) {
      for (const path of await files.list(folderOf(person))) await files.remove(path);
    },
  },
});
