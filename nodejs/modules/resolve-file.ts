import { existsSync, statSync } from 'node:fs'
import { sep } from 'node:path'

const EXTENSIONS = ['.ts', '.mts', '.cts', '.tsx', '.js', '.mjs', '.cjs', '.jsx', '.json']
/** Some packages ship their TypeScript source next to the JavaScript that Node would load. */
const PACKAGE_EXTENSIONS = ['.js', '.json', ...EXTENSIONS]

/** Files that Node cannot run without a compiler. */
export const TYPESCRIPT_OR_JSX = /\.(?:[cm]?ts|[jt]sx)$/

/** Whether a file belongs to an installed package rather than to the user's project. */
export function isInPackage(path: string): boolean {
  return path.includes(`${sep}node_modules${sep}`)
}

/**
 * Resolves a path as TypeScript loaders do: the file itself, `a.ts` for `a.js`, an added extension, then an index file.
 */
export function resolveFile(path: string): string | undefined {
  return candidatesFor(path).find((candidate) => existsSync(candidate) && statSync(candidate).isFile())
}

/** The files that {@link resolveFile} tries, in order. */
export function candidatesFor(path: string, separator: string = sep): readonly string[] {
  const extensions = isInPackage(path) ? PACKAGE_EXTENSIONS : EXTENSIONS
  return [
    path,
    path.replace(/\.([cm]?)js$/, '.$1ts'),
    path.replace(/\.jsx?$/, '.tsx'),
    ...extensions.map((extension) => path + extension),
    ...extensions.map((extension) => `${path}${separator}index${extension}`),
  ]
}

/** The name of the installed package that a path belongs to. */
export function packageOf(path: string): string | undefined {
  return /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path.replaceAll(sep, '/'))?.[1]
}
