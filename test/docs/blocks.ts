/**
 * A code block of a manual page. Its info string determines how it is checked:
 *
 * - `ts`: compiled as a file of a user's project, then run. With a file name (`ts counter.ts`), later blocks can import
 *   it. A block that imports vitest or is named `….test.ts` is run by vitest.
 * - `ts no-run`: compiled only. `ts fails`: must fail when run, like a test that finds a bug.
 * - `sh`: each `petrel` or `vitest` line, with or without `npx`, is run in page order in the page's folder. It must
 *   exit with 0, or with 1 if it ends in `# exits 1`. To save time, `runs=20` overrides `--runs` for `petrel run`,
 *   which may then be too short to reach every `sometimes`, and `no-shrink` disables shrinking.
 * - `html` or `jsx` with a file name: saved as a file of the project.
 * - `diff` with a file name: patches that file for the following blocks.
 * - `text prints`: the expected output of the previous block, with `…` for omissions.
 * - `js`, `sql`, and `diff` without a file name: left to the tests of the recipes and the tutorial.
 * - `sh no-run`, `json`, `text`, `mermaid`: not checked.
 *
 * A comment before the block, such as `<!-- sh no-run -->`, acts as its info string without being shown to readers.
 */
export interface Block {
  readonly language: string
  readonly options: readonly string[]
  /** The file name in the info string. */
  readonly fileName: string | undefined
  readonly code: string
  /** The 1-based line of the page on which the code starts. */
  readonly line: number
}

export const LANGUAGES = ['ts', 'diff', 'sh', 'js', 'jsx', 'html', 'sql', 'json', 'text', 'mermaid']
const OPTIONS = /^(?:no-run|no-shrink|fails|prints|runs=\d+|[\w./-]+\.(?:[jt]sx|ts|html))$/
const FENCE =
  /^(?:<!--\s*(?<hidden>(?:ts|sh|text)\b[^\n]*?)\s*-->\n+)?(?<indent> *)```(?<info>[^\n`]*)\n(?<code>[\s\S]*?)^\k<indent>```$/gm

export function blocksOf(markdown: string): readonly Block[] {
  const text = markdown.replaceAll('\r\n', '\n')
  return [...text.matchAll(FENCE)].map((match) => {
    const { hidden, info = '', code = '' } = match.groups ?? {}
    const [language = '', ...options] = (hidden ?? info).trim().split(/\s+/)
    const line = text.slice(0, match.index + match[0].lastIndexOf(`\`\`\`${info}\n`)).split('\n').length + 1
    return { language, options, fileName: options.find((option) => /\.\w+$/.test(option)), code, line }
  })
}

/** Lists the invalid info strings of a page. */
export function infoFindings(markdown: string): readonly string[] {
  return blocksOf(markdown).flatMap(({ language, options, line }) => {
    if (!LANGUAGES.includes(language))
      return [`line ${line}: a block is one of ${LANGUAGES.join(', ')}, not “${language}”`]
    return options.filter((option) => !OPTIONS.test(option)).map((option) => `line ${line}: unknown option “${option}”`)
  })
}

/** Applies the lines of a diff block. Returns undefined unless its old lines occur exactly once. */
export function patched(text: string, diff: string): string | undefined {
  const lines = diff.split('\n').slice(0, -1)
  /** One side of the diff, without the lines marked `other`. */
  const side = (other: '+' | '-'): string =>
    lines
      .filter((line) => !line.startsWith(other))
      .map((line) => `${line.slice(1)}\n`)
      .join('')
  const [before, after, ...more] = text.split(side('+'))
  return after === undefined || more.length > 0 ? undefined : before + side('-') + after
}

export interface Command {
  readonly program: 'petrel' | 'vitest'
  readonly argv: readonly string[]
  readonly exits: number
  readonly line: number
}

/** The commands of a block that are to be run. */
export function commandsOf(block: Block): readonly Command[] {
  if (block.language !== 'sh' || block.options.includes('no-run')) return []
  return block.code.split('\n').flatMap((text, index): readonly Command[] => {
    const [, program, rest] = /^\s*(?:\$ )?(?:npm ci && )?(?:npx )?(petrel|vitest)\s+(.*)$/.exec(text) ?? []
    if (rest === undefined) return []
    const [, command = '', comment = ''] = /^(.*?)(?:\s+#\s*(.*))?$/.exec(rest) ?? []
    const argv = [...command.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(([, a, b, c]) => a ?? b ?? c ?? '')
    const exits = Number(/^exits (\d+)/.exec(comment)?.[1] ?? 0)
    const line = block.line + index
    if (program === 'vitest') return [{ program, argv, exits, line }]
    return [{ program: 'petrel', argv: [...argv, ...shortening(argv, block)], exits, line }]
  })
}

/** Options appended to speed up a command, overriding earlier ones. `--seed` alone already means one run. */
function shortening(argv: readonly string[], { options }: Block): readonly string[] {
  const [command = ''] = argv
  const isSweep = command === 'run' && (argv.includes('--runs') || !argv.includes('--seed'))
  const runs = isSweep ? options.filter((option) => option.startsWith('runs=')) : []
  const shrink = ['run', 'merge'].includes(command) ? options.filter((option) => option === 'no-shrink') : []
  return [...runs, ...shrink].map((option) => `--${option}`)
}
