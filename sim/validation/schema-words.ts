interface Issue {
  readonly path?: readonly PropertyKey[] | undefined
  readonly message: string
}

const MAX_CHARACTERS = 500

/** Formats a schema error as a short message with its first three issues. */
export function schemaWords(error: { readonly message: string; readonly issues?: readonly Issue[] }): string {
  if (error.issues === undefined) return error.message.slice(0, MAX_CHARACTERS)
  return error.issues
    .slice(0, 3)
    .map(({ path = [], message }) => (path.length === 0 ? message : `"${path.map(String).join('.')}": ${message}`))
    .join('; ')
    .slice(0, MAX_CHARACTERS)
}
