/** A module to import before the main one. */
export interface Preload {
  readonly specifier: string
  /** Says who asked for the module, in case it is missing. */
  readonly hint: string
}

/** If the preload itself is missing, replaces the error's require stack, which has no real file, with the hint. */
export function withHint(error: unknown, { specifier, hint }: Preload): unknown {
  const { code, message } = (error ?? {}) as Partial<NodeJS.ErrnoException>
  const missing = `Cannot find module '${specifier}'`
  if (code !== 'ERR_MODULE_NOT_FOUND' || message?.startsWith(missing) !== true) return error
  return Object.assign(new Error(`${missing}. ${hint}`), { code })
}
