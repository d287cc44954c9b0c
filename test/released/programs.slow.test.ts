import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { blocksOf } from '../docs/blocks.ts'
import { compileFindings, createWorkspace, runFindings } from '../docs/workspace.ts'
import { ROOT } from '../support/compiler.ts'
import { projectFiles } from '../tidy/source.ts'
import { releases } from './support/releases.ts'

/** The programs of a page, without comments. */
function codeOf(page: string): string {
  return blocksOf(page)
    .filter(({ language }) => language === 'ts' || language === 'diff')
    .map(({ options, code }) => `${options.join(' ')} ${code}`)
    .join('\n')
    .replaceAll(/(?:^|\s)\/\/ .*|\/\*\*[^]*?\*\//g, '')
    .replaceAll(/\s+/g, ' ')
}

/** Keyed by their code, so that programs that several releases share run once. */
const pages = new Map(
  releases.flatMap((release) => {
    const folder = join(ROOT, 'test', 'released', release, 'programs')
    return readdirSync(folder).map((page) => {
      const text = readFileSync(join(folder, page), 'utf8')
      return [codeOf(text), { release, page, text }] as const
    })
  }),
)
// test/docs runs the programs that are still in the manual.
for (const path of projectFiles(['README.md', 'docs'], /\.md$/))
  pages.delete(codeOf(readFileSync(join(ROOT, path), 'utf8')))

test.each([...pages.values()])(
  'the programs in $page of $release compile and run',
  { timeout: 300_000 },
  ({ text }) => {
    const blocks = blocksOf(text)
    const workspace = createWorkspace(blocks)
    onTestFinished(workspace.remove)
    expect([...compileFindings(workspace, blocks), ...runFindings(workspace, blocks)]).toEqual([])
  },
)
