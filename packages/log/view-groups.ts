/** Whether a consumer group is that of one version of a view or a projection. */
export function isViewGroup(group: string): boolean {
  return /\.view\..+\.v\d+$/.test(group);
}

/**
 * Whether a group is that of a view's version which its service no longer reads, or the service's own group that views
 * have replaced. The log keeps its position.
 * @param readers the services that are known, each with the groups that it reads. A service may be listed several times.
 */
export function isRetiredGroup(
  group: string,
  readers: readonly { service: string; consumers: readonly { name: string }[] }[],
): boolean {
  const owners = readers.filter(({ service }) => `${group}.`.startsWith(`${service}.`));
  const read = owners.flatMap(({ consumers }) => consumers.map(({ name }) => name));
  const isReplaced = owners.some(({ service }) => service === group) && read.some(isViewGroup);
  return (isViewGroup(group) || isReplaced) && owners.length > 0 && !read.includes(group);
}
