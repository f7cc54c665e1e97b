import pg from 'pg';

/**
 * Builds the statement that applies settings. One that the server lacks is left out.
 * @param ofSession further settings, which hold for the session whatever the scope. A second statement would cost as much again.
 */
export function toSettingsStatement(
  settings: Record<string, string>,
  scope: 'session' | 'transaction',
  ofSession: Record<string, string> = {},
): string {
  const lasting = Object.keys(ofSession).filter((name) => !Object.hasOwn(settings, name));
  const isLocal = scope === 'transaction' && `name <> all(${pg.escapeLiteral(`{${lasting.join()}}`)})`;
  return `
    select count(set_config(name, value, ${isLocal}))
    from json_each_text(${pg.escapeLiteral(JSON.stringify({ ...ofSession, ...settings }))}) as setting (name, value)
    where strpos(name, '.') > 0 or current_setting(name, true) is not null`;
}
