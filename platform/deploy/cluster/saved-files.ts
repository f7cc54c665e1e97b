import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { packSavedFiles, TOO_LARGE, type SavedFiles } from '@tradewind/kubernetes/restart/saved-files.ts';
import { isProcessAlive } from '@tradewind/run/os/process-alive.ts';
import { SAVED_LISTS } from '../files/skaffold-hooks.ts';

interface Sources {
  /** The project's root on this machine. */
  root: string;
  /** The project's root in a pod. */
  into: string;
}

/**
 * Puts the present content of the files that skaffold has synced into the ConfigMap from which new pods take them.
 * @returns the files' paths in a pod.
 * @throws Error in one line
 */
export async function shareSavedFiles(
  cluster: Cluster,
  { release, say, ...sources }: Sources & { release: string; say: (line: string) => void },
): Promise<string[]> {
  const files = readSavedFiles(sources);
  const [name, paths] = [`${release}-saved-files`, Object.keys(files)];
  if (paths.length === 0) {
    await kubectl(cluster, ['delete', 'configmap', name, '--ignore-not-found']);
    return [];
  }
  const { archive, fits } = packSavedFiles(files);
  if (!fits) say(TOO_LARGE);
  const binaryData = { 'files.json.gz': archive.toString('base64') };
  const configMap = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, binaryData });
  await kubectl(cluster, ['apply', '--server-side', '--validate=false', '--filename=-'], configMap);
  return paths;
}

/** Reads the files that each running skaffold has listed. The list of an ended one is removed, since the next builds new images. */
export function readSavedFiles({ root, into }: Sources): SavedFiles {
  const folder = path.join(root, SAVED_LISTS);
  const names = (existsSync(folder) ? readdirSync(folder) : []).flatMap((pid) => {
    const list = path.join(folder, pid);
    if (isProcessAlive(Number(pid))) return readFileSync(list, 'utf8').split(';').filter(Boolean);
    rmSync(list, { force: true });
    return [];
  });
  const read = (file: string) =>
    statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file, 'latin1') : null;
  const files = new Set(names.map((name) => path.resolve(root, name)));
  return Object.fromEntries([...files].map((file) => [path.posix.join(into, path.relative(root, file)), read(file)]));
}
