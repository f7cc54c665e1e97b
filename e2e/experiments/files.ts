import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { CreateBucketCommand, S3Client } from '@aws-sdk/client-s3';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import type { Project } from '../../test/bed/project.ts';
import { readChoice } from '../../test/bed/settings.ts';
import { MARK, playFiles, RIGHT } from '../../test/examples/file-steps.ts';

const topology = readChoice('TOPOLOGY', 'serve', 'compose');
const credentials = { accessKeyId: 'files', secretAccessKey: 'only-for-this-test' };
const BLOCKS = 20_000;

/** Starts SeaweedFS on loopback, with a bucket. @returns its address */
async function startBucket(project: Project, folder: string): Promise<string> {
  const servers = ['master', 'volume', 'filer', 's3'].flatMap((server) => [`${server}.port`, `${server}.port.grpc`]);
  const ports = await findFreePorts(servers.length);
  const identity = {
    name: 'files',
    credentials: [{ accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey }],
    actions: ['Admin'],
  };
  mkdirSync(folder);
  writeFileSync(`${folder}.json`, JSON.stringify({ identities: [identity] }));
  const options = [
    '-ip=127.0.0.1',
    `-dir=${folder}`,
    '-s3',
    `-s3.config=${folder}.json`,
    '-s3.port.iceberg=0',
    '-master.telemetry=false',
    '-master.volumeSizeLimitMB=500',
  ];
  const weed = project.launch('weed', 'server', ...options, ...servers.map((name, at) => `-${name}=${ports[at]}`));
  const endpoint = `http://127.0.0.1:${ports[servers.indexOf('s3.port')]}`;
  const client = new S3Client({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true });
  await weed.waitUntil('a bucket', () =>
    client.send(new CreateBucketCommand({ Bucket: 'files' })).catch(() => undefined),
  );
  client.destroy();
  return endpoint;
}

await experiment(async (bed) => {
  const project = await installProject(bed, { example: 'files' });
  const folder = `${bed.folder}/seaweed`;
  Object.assign(project.env, {
    S3_BUCKET: 'files',
    S3_ENDPOINT: await startBucket(project, folder),
    S3_ACCESS_KEY_ID: credentials.accessKeyId,
    S3_SECRET_ACCESS_KEY: credentials.secretAccessKey,
  });
  const system = await launch(project, topology, { processes: 2 });
  const whileStored = () => {
    const { status } = spawnSync('grep', ['--recursive', '--quiet', '--fixed-strings', MARK, folder]);
    report('copies in clear', { holds: status === 1, says: status === 1 ? 'none' : 'the server has one' });
  };
  const seen = await playFiles(project, () => system.origin(), { blocks: BLOCKS, whileStored });
  report(`a file of ${BLOCKS / 100} MB`, { holds: isDeepStrictEqual(seen, RIGHT), says: JSON.stringify(seen) });
  report('ledger', await judgeLedger(project, []));
});
