/** The `datasource` block of a Prisma schema. */
export interface Datasource {
  readonly name: string
  /** Such as `postgresql` or `mysql`. */
  readonly provider: string
  /** The connection URL, if the schema spells it out. */
  readonly url: string | undefined
  /** The environment variable that holds the URL. */
  readonly urlVariable: string | undefined
  /** The variable with the URL that migrations use. */
  readonly directUrlVariable: string | undefined
}

const STRING_OR_COMMENT = /"(?:\\.|[^"\\\n])*"|\/\/.*|\/\*[^]*?\*\//g
const BLOCK = /^\s*datasource\s+([\w-]+)\s*\{((?:"(?:\\.|[^"\\\n])*"|[^"}])*)\}/m

export function datasourceOf(schema: string): Datasource | undefined {
  const code = schema.replaceAll(STRING_OR_COMMENT, (text) => (text.startsWith('"') ? text : ''))
  const [, name, block = ''] = BLOCK.exec(code) ?? []
  const valueOf = (field: string, opening = ''): string | undefined =>
    new RegExp(String.raw`(?:^|\s)${field}\s*=\s*${opening}"((?:\\.|[^"\\])*)"`).exec(block)?.[1]
  const inEnv = String.raw`env\(\s*`
  const provider = valueOf('provider')
  if (name === undefined || provider === undefined) return undefined
  return {
    name,
    provider: provider === 'postgres' ? 'postgresql' : provider,
    url: valueOf('url'),
    urlVariable: valueOf('url', inEnv),
    directUrlVariable: valueOf('directUrl', inEnv),
  }
}
