interface SavedTest {
  readonly name: string
  readonly token: string
  /** The scenario file, if it is not the nearest configuration. */
  readonly config: string | undefined
  readonly expectFail: boolean
}

/** The source of a test that replays a run. `petrel replay` can also read the token from it. */
export function savedTest({ name, token, config, expectFail }: SavedTest): string {
  const options = [
    ...(config === undefined ? [] : [`config: ${literal(config)}`]),
    ...(expectFail ? ['expectFail: true'] : []),
  ]
  return `import { replayTest } from 'petrel/vitest'

replayTest(
  ${literal(name)},
  ${literal(token)},
${options.length === 0 ? '' : `  { ${options.join(', ')} },\n`})
`
}

function literal(text: string): string {
  const escaped = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")
  return `'${escaped}'`
}
