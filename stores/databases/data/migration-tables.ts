/**
 * Whether a table says which migrations have been applied. A service that migrates when it starts needs these rows before
 * any fixture is loaded, so a dumped schema includes them.
 */
export function listsMigrations(table: string): boolean {
  return /(?:^|_)(?:pg)?migrations?(?:_lock|_internal)?$|^(?:sequelizemeta|typeorm_metadata|schemaversion)$/i.test(
    table,
  )
}
