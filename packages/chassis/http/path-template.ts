/** Matches each parameter of a path template, such as `{roomId}`. The group has its name. A tail ends with a plus. */
export const PATH_PARAMETER = /\{([\w-]+\+?)\}/g;

export function parametersOf(template: string): string[] {
  return [...template.matchAll(PATH_PARAMETER)].map(([, name = '']) => name);
}
