import { hash, randomBytes } from 'node:crypto';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  paginateListObjectsV2,
  PutObjectCommand,
  S3Client,
  type S3ClientConfig,
} from '@aws-sdk/client-s3';
import { getSignedUrl } from '@aws-sdk/s3-request-presigner';
import { LINK_SECONDS, type Bucket } from './link.ts';

/** The server encrypts each file with the key in these headers, and does not keep that key (SSE-C). */
function encryptionWith(key: string) {
  const digest = hash('md5', Buffer.from(key, 'base64'), 'base64');
  return {
    input: { SSECustomerAlgorithm: 'AES256', SSECustomerKey: key, SSECustomerKeyMD5: digest },
    headers: {
      'x-amz-server-side-encryption-customer-algorithm': 'AES256',
      'x-amz-server-side-encryption-customer-key': key,
      'x-amz-server-side-encryption-customer-key-md5': digest,
    },
  };
}

export function openS3(Bucket: string, config: S3ClientConfig): Bucket {
  // A link is signed before its bytes are known, so it cannot have their checksum.
  const client = new S3Client({
    ...config,
    forcePathStyle: config.endpoint !== undefined,
    requestChecksumCalculation: 'WHEN_REQUIRED',
  });

  /** Signs the headers too, so that a client can change none of them. */
  const sign = async (command: PutObjectCommand | GetObjectCommand, headers: Record<string, string>) => {
    const signed = new Set(Object.keys(headers));
    const options = { expiresIn: LINK_SECONDS, signableHeaders: signed, unhoistableHeaders: signed };
    return { url: await getSignedUrl(client, command, options), headers, seconds: LINK_SECONDS };
  };

  return {
    newKey: () => randomBytes(32).toString('base64'),
    linkToUpload({ path, key, type, bytes }) {
      const { input, headers } = encryptionWith(key);
      const put = new PutObjectCommand({
        Bucket,
        Key: path,
        ContentType: type,
        ContentLength: bytes,
        IfNoneMatch: '*',
        ...input,
      });
      return sign(put, { ...headers, 'content-type': type, 'if-none-match': '*' });
    },
    linkToDownload({ path, key }) {
      const { input, headers } = encryptionWith(key);
      return sign(new GetObjectCommand({ Bucket, Key: path, ...input }), headers);
    },
    async has(path) {
      const { Contents = [] } = await client.send(new ListObjectsV2Command({ Bucket, Prefix: path, MaxKeys: 1 }));
      return Contents[0]?.Key === path;
    },
    async list(folder) {
      const paths: string[] = [];
      for await (const { Contents = [] } of paginateListObjectsV2({ client }, { Bucket, Prefix: folder }))
        paths.push(...Contents.flatMap(({ Key }) => Key ?? []));
      return paths;
    },
    async remove(path) {
      await client.send(new DeleteObjectCommand({ Bucket, Key: path }));
    },
    close: () => client.destroy(),
  };
}
