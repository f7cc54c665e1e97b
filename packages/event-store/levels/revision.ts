/**
 * A level's revision begins again at 1 after this one, since its column has 32 bits. The room above it is for a recovery,
 * which only adds. The function `write_appends` in PostgreSQL has the same number.
 */
export const LAST_REVISION = 2_000_000_000;
