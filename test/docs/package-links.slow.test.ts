import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { execFileSync } from '../support/child-process.ts'
import { ROOT } from '../support/compiler.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { brokenLinks } from '../tidy/links.ts'

/** Lists a copy without scripts, because npm 10 would rebuild dist/ even with --ignore-scripts. */
function packedFiles(): readonly string[] {
  const { name, version, files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  const cwd = temporaryFolder({ 'package.json': JSON.stringify({ name, version, files }) })
  const places = new Set<string>(files.map((pattern: string) => pattern.split('/')[0]))
  const filter = (path: string): boolean => !path.endsWith('node_modules')
  for (const place of places)
    if (place !== 'dist' && !place.startsWith('!'))
      cpSync(join(ROOT, place), join(cwd, place), { recursive: true, filter })
  const listing = execFileSync('npm', ['pack', '--dry-run', '--json', '--offline'], { cwd, encoding: 'utf8' })
  const [packed] = Object.values<{ files: { path: string }[] }>(JSON.parse(listing))
  return packed!.files.map(({ path }) => path)
}

test('every link works in the installed package', () => {
  const files = packedFiles()
  const read = (path: string): string | undefined => {
    if (files.includes(path)) return readFileSync(join(ROOT, path), 'utf8')
    return files.some((file) => file.startsWith(path.replace(/\/?$/, '/'))) ? '' : undefined
  }
  const pages = files.filter((path) => path.endsWith('.md'))
  expect(pages).toContain('docs/README.md')
  expect(pages.flatMap((page) => brokenLinks(page, read(page)!, read))).toEqual([])
})
