import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as tokens from '../../../runner/tokens/token.ts'
import type * as shipped from '../../../runner/project/shipped-scenarios.ts'
import { blocksOf } from '../../docs/blocks.ts'
import { FURTHER_PAGES } from '../../docs/pages.ts'
import type { Build } from './petrel.ts'

interface Found {
  readonly failures: readonly { readonly token: string }[]
}

/** Small tokens, tokens with all that a seed drew, and one that only a fork leads to. */
export function makeTokens(build: Build, folder: string): void {
  mkdirSync(join(folder, 'tokens'))
  const keep = (name: string, words: string): void => {
    const { stdout, stderr } = build.run(folder, [...words.split(' '), '--jobs', '1', '--json'])
    const { failures } = JSON.parse(stdout || stderr) as Found
    writeFileSync(join(folder, 'tokens', `${name}.token`), `${failures[0]!.token}\n`)
  }
  keep('R14', 'run raft-kv --bug R14 --bail')
  keep('R14-whole', 'run raft-kv --bug R14 --bail --no-shrink')
  keep('R23', 'run raft-kv --bug R23 --bail')
  keep('R14-messages', 'run raft-kv --bug R14 --bail --no-shrink --strategy messages')
  keep('D06', 'run dht-kv --bug D06 --bail')
  build.run(folder, ['replay', 'tokens/R14.token', '--save', 'tokens/R14.saved.json'])
}

/** What each token says, as the build reads it: by the token's file. */
export async function readTokens(build: Build, folder: string): Promise<Readonly<Record<string, unknown>>> {
  const load = (path: string): Promise<unknown> => import(pathToFileURL(join(build.root, 'dist', path)).href)
  const { readToken, scenarioOfToken } = (await load('runner/tokens/token.js')) as typeof tokens
  const { shippedScenarios } = (await load('runner/project/shipped-scenarios.js')) as typeof shipped
  const files = readdirSync(join(folder, 'tokens')).filter((name) => name.endsWith('.token'))
  const said = files.sort().map(async (file) => {
    const token = readFileSync(join(folder, 'tokens', file), 'utf8').trim()
    const scenario = await shippedScenarios.find(({ name }) => name === scenarioOfToken(token))!.load()
    return [file, readToken(scenario, token)] as const
  })
  return Object.fromEntries(await Promise.all(said))
}

export function makeSweeps(build: Build, folder: string): void {
  const add = (token: string, ...more: readonly string[]): void => {
    const { status, stderr } = build.run(folder, ['corpus', 'add', token, '--file', 'corpus.jsonl', ...more])
    if (status !== 0) throw new Error(stderr)
  }
  add('tokens/R14.token', '--why', 'half of the servers are taken for a majority')
  add('tokens/D06.token', '--max-events', '100000')
  const measure = ['mutants', '--bugs', 'R14,R19', '--searches', '3', '--budget', '100', '--no-baseline']
  build.run(folder, [...measure, '--jobs', '1', '--state', 'mutants.jsonl'])
}

/** What clients of real processes saw. */
export function makeHistories(build: Build, folder: string): void {
  mkdirSync(join(folder, 'histories'))
  for (const scenario of ['raft-kv', 'dht-kv']) {
    const words = ['chaos', scenario, '--duration', '15s', '--clients', '4', '--operations', '80', '--seed', '3']
    const { status, stderr } = build.run(folder, [...words, '--directory', 'chaos'])
    // A busy host makes the verdict unknown, but the history is still valid.
    if (status !== 0 && status !== 2) throw new Error(stderr)
    copyFileSync(join(folder, 'chaos', 'history-0x3.jsonl'), join(folder, 'histories', `${scenario}.jsonl`))
    rmSync(join(folder, 'chaos'), { recursive: true })
  }
}

/** The programs of the manual, page by page, as users wrote their own after them. */
export function makePrograms(build: Build, folder: string): void {
  mkdirSync(join(folder, 'programs'))
  const names = readdirSync(join(build.root, 'docs'), { recursive: true, encoding: 'utf8' })
  const pages = ['README.md', ...names.filter((name) => name.endsWith('.md')).map((name) => `docs/${name}`)]
  const furtherPages = FURTHER_PAGES.filter((path) => existsSync(join(build.root, path)))
  // The generated reference holds declarations, not programs.
  for (const page of [...pages, ...furtherPages].filter((path) => !path.startsWith('docs/generated/'))) {
    const blocks = blocksOf(readFileSync(join(build.root, page), 'utf8')).filter(
      ({ language }) => language === 'ts' || language === 'diff',
    )
    const texts = blocks.map(
      ({ language, options, code }) => `\`\`\`${[language, ...options].join(' ')}\n${code}\`\`\`\n`,
    )
    // Folders tell apart the pages that share a name, as most of those outside the manual do.
    const needsFolder = furtherPages.includes(page) || existsSync(join(folder, 'programs', basename(page)))
    const name = needsFolder ? page.replaceAll('/', '-') : basename(page)
    if (texts.length > 0) writeFileSync(join(folder, 'programs', name), texts.join('\n'))
  }
}
