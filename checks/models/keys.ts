/** Writing undefined stores null, because neither JSON nor a known result can be undefined. */
export function held(value: unknown): unknown {
  return value === undefined ? null : value
}

/** Formats a key with a leading space, or returns "" if there is none. */
export function ofKey(key: string | undefined): string {
  return key === undefined ? '' : ` ${key}`
}
