import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { blocksOf } from '../docs/blocks.ts'
import { MANUAL_PAGES } from '../docs/pages.ts'
import { compileFindings, createWorkspace, runFindings } from '../docs/workspace.ts'
import { ROOT } from '../support/compiler.ts'
import { releasesWithFile } from './support/releases.ts'

/** The programs of a page, without comments. */
function listPrograms(page: string): readonly string[] {
  return blocksOf(page)
    .filter(({ language }) => language === 'ts' || language === 'diff')
    .map(({ options, code }) => `${options.join(' ')} ${code}`)
    .map((program) => program.replaceAll(/(?:^|\s)\/\/ .*|\/\*\*[^]*?\*\//g, '').replaceAll(/\s+/g, ' '))
}

const pages = releasesWithFile('programs').flatMap((release) => {
  const folder = join(ROOT, 'test', 'released', release, 'programs')
  return readdirSync(folder).map((page) => ({ release, page, text: readFileSync(join(folder, page), 'utf8') }))
})
const manual = MANUAL_PAGES.map((path) => listPrograms(readFileSync(join(ROOT, path), 'utf8')))

/** test/docs already runs a released page if one page of today's manual has all its programs. */
function isInManual(page: string): boolean {
  const released = listPrograms(page)
  return manual.some((programs) => released.every((program) => programs.includes(program)))
}

test.each(pages.filter(({ text }) => !isInManual(text)))(
  'the programs in $page of $release compile and run',
  { timeout: 300_000 },
  ({ text }) => {
    const blocks = blocksOf(text)
    const workspace = createWorkspace(blocks)
    onTestFinished(workspace.remove)
    expect([...compileFindings(workspace, blocks), ...runFindings(workspace, blocks)]).toEqual([])
  },
)
