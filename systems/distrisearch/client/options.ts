/** Separates `name=value` arguments with these names from the others. */
export function splitOptions<Name extends string>(
  words: readonly string[],
  names: readonly Name[],
): { readonly rest: readonly string[]; readonly options: Partial<Record<Name, string>> } {
  const options: Partial<Record<Name, string>> = {}
  const rest: string[] = []
  for (const word of words) {
    const name = names.find((one) => word.startsWith(`${one}=`))
    if (name === undefined) rest.push(word)
    else options[name] = word.slice(name.length + 1)
  }
  return { rest, options }
}
