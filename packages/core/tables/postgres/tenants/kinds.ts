/**
 * What each catalogue's objects mean for tenants. An object of a catalogue that is not listed here is unsafe, such as an event
 * trigger, a publication, a foreign server, a large object, and whatever a later PostgreSQL adds.
 */
export const KINDS = {
  /** Each of these objects is examined. */
  examined: ['pg_class', 'pg_proc', 'pg_extension'],
  /** These are examined with the table that the column names. */
  partsOfTables: {
    pg_attribute: 'attrelid',
    pg_attrdef: 'adrelid',
    pg_constraint: 'conrelid',
    pg_index: 'indrelid',
    pg_policy: 'polrelid',
    pg_rewrite: 'ev_class',
    pg_trigger: 'tgrelid',
  },
  /** These show no rows to a call, and run no code except through a function. */
  harmless: [
    ...['pg_type', 'pg_enum', 'pg_cast', 'pg_transform', 'pg_collation', 'pg_conversion', 'pg_language'],
    ...['pg_operator', 'pg_opclass', 'pg_opfamily', 'pg_am', 'pg_amop', 'pg_amproc', 'pg_statistic_ext'],
    ...['pg_ts_config', 'pg_ts_dict', 'pg_ts_parser', 'pg_ts_template'],
    ...['pg_namespace', 'pg_database', 'pg_tablespace'],
    ...['pg_authid', 'pg_auth_members', 'pg_default_acl', 'pg_parameter_acl'],
    // These three are parts of a publication or a server, which is unsafe itself.
    ...['pg_publication_rel', 'pg_publication_namespace', 'pg_user_mapping'],
  ],
};

/** The extensions that only add types, functions and indexes which work on their arguments. */
export const HARMLESS_EXTENSIONS = [
  ...['bloom', 'btree_gin', 'btree_gist', 'citext', 'cube', 'dict_int', 'dict_xsyn', 'earthdistance', 'fuzzystrmatch'],
  ...['hstore', 'intarray', 'isn', 'ltree', 'moddatetime', 'pg_trgm', 'pgcrypto', 'plpgsql', 'postgis', 'seg'],
  ...['tablefunc', 'tsm_system_rows', 'tsm_system_time', 'unaccent', 'uuid-ossp', 'vector'],
];

/** The languages whose functions obey row-level security, and have no variables that outlive a call. */
export const HARMLESS_LANGUAGES = ['sql', 'plpgsql'];
