const WORD = /(?:[^\s'"\\;&|<>()]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")+|[;&|<>()\n]+/g

/** Splits a shell command into words and operators, and removes quotes. It expands nothing. */
export function shellWords(line: string): string[] {
  return (line.match(WORD) ?? []).map((word) =>
    word.replaceAll(
      /\\(.)|'([^']*)'|"((?:[^"\\]|\\.)*)"/g,
      (_all, escaped?: string, single?: string, double?: string) =>
        escaped ?? single ?? double!.replaceAll(/\\(["\\$`])/g, '$1'),
    ),
  )
}

/** The modules that Node's flags load before the main module. */
export function preloadsIn(flags: readonly string[]): string[] {
  const words = flags.flatMap((flag) => /^(--[\w-]+)=(.*)/.exec(flag)?.slice(1) ?? flag)
  return words.filter((_word, index) => /^(?:-r|--require|--import)$/.test(words[index - 1] ?? ''))
}
