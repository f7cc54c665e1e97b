import pg from 'pg';

/** Builds the statement that applies settings. One that the server lacks is left out. */
export function toSettingsStatement(settings: Record<string, string>, scope: 'session' | 'transaction'): string {
  return `
    select count(set_config(name, value, ${scope === 'transaction'}))
    from json_each_text(${pg.escapeLiteral(JSON.stringify(settings))}) as setting (name, value)
    where strpos(name, '.') > 0 or current_setting(name, true) is not null`;
}
