import type { Manifest } from './manifest.ts';

interface InCluster extends Record<string, unknown> {
  name: string;
  cluster: { name: string };
  inRoles?: string[];
  passwordSecret?: { name: string };
  owner?: string;
  permissions?: { connect: { name: string }[] };
}

/** Lists the connection strings in Secrets for which CloudNativePG would lack the database, the role, the password or the right. */
export function findRefusedLogins(manifests: Manifest[]): string[] {
  const secrets = new Map(
    manifests.flatMap(({ metadata, stringData }) => (stringData ? [[metadata.name, stringData]] : [])),
  );
  const urls = [...secrets.values()]
    .flatMap((data) => Object.values(data))
    .filter((text) => text.startsWith('postgres://'));
  return urls.filter((url) => {
    const { username, password, hostname, pathname } = new URL(url);
    const find = (kind: string, name: string) =>
      manifests
        .flatMap((each) => (each.kind === kind ? [each.spec as InCluster] : []))
        .find((spec) => spec.name === name && `${spec.cluster.name}-rw` === hostname);
    const database = pathname.slice(1);
    const { inRoles = [], passwordSecret } = { ...find('DatabaseRole', username) };
    const roles = [username, ...inRoles];
    const passesHba = username === 'ledger' || roles.includes(database);
    const { owner, permissions } = { ...find('Database', database) };
    const granted = [owner, ...(permissions?.connect ?? []).map(({ name }) => name)];
    const mayConnect = roles.some((role) => granted.includes(role));
    const hasPassword = secrets.get(passwordSecret?.name ?? '')?.['password'] === password;
    return !(passesHba && mayConnect && hasPassword);
  });
}
