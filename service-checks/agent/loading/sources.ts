/** Decides what a module's source becomes as it loads. No line number changes, and no file on disk. */
import { parseSource } from '../parse-source.ts'
import { applyEdit, type Edit, EDITS, prependToFunctions } from './edits.ts'
import { type Addition, handOverExports, passCommonExports } from './export-code.ts'
import { HOOKS, WRAPPED_FILES, type WrapperName } from '../packages/files.ts'

const ROUTE_FILE = /^.*\/app((?:\/[^/]+)*)\/route\.[cm]?[jt]sx?$/
/** How jest and vitest close the function around a module. */
const WRAPPER_END = /\n\}\}(?:\);)?\s*$/

function findChanges(path: string): { readonly edits: readonly Edit[]; readonly wrappers: readonly WrapperName[] } {
  const [, ...inPackages] = path.replaceAll('\\', '/').split('/node_modules/')
  const file = inPackages.at(-1) ?? ''
  const names = Object.keys(WRAPPED_FILES) as WrapperName[]
  return {
    edits: EDITS.filter((edit) => edit.file.test(file)),
    wrappers: names.filter((name) => WRAPPED_FILES[name].file.test(file)),
  }
}

export function isEdited(path: string): boolean {
  const { edits, wrappers } = findChanges(path)
  return edits.length + wrappers.length > 0
}

/** `isWrapped` is true if a runner has put the source into a function. */
export function editSource(path: string, original: string, isWrapped = false): string {
  const append = ({ source, code }: Addition): string =>
    isWrapped ? source.replace(WRAPPER_END, (end) => `\n;${code}${end}`) : `${source}\n;${code}`
  const route = path.includes('node_modules') ? undefined : ROUTE_FILE.exec(path.replaceAll('\\', '/'))?.[1]
  if (route !== undefined) {
    const edited = append({ source: original, code: routeFileCode(route) })
    return parseSource(edited) === undefined ? original : edited
  }

  const { edits, wrappers } = findChanges(path)
  // An ES module that is required passes both of Node's loaders.
  if (edits.length + wrappers.length === 0 || original.includes(HOOKS)) return original
  let source = original
  for (const edit of edits)
    if (edit.neededIf.test(source)) source = applyEdit(edit, source) ?? append(reportMisfit(edit, path, source))
  for (const name of wrappers) {
    const addition = handOverExports(name, path, source)
    if (addition !== undefined) source = append(addition)
  }
  return source
}

/** A request needs the edit of a mock library only if it runs that library's code. */
function reportMisfit({ feature }: Edit, path: string, source: string): Addition {
  const quotedPath = JSON.stringify(path)
  const report = (lost: Edit['feature']): string => `${HOOKS}?.reportUnsupported?.(${quotedPath}, '${lost}')`
  if (feature !== 'mocks') return { source, code: report(feature) }
  const guarded = prependToFunctions(source, `${HOOKS}?.refuseRequest?.(${quotedPath})`)
  return guarded === undefined ? { source, code: report('isolation') } : { source: guarded, code: report(feature) }
}

function routeFileCode(folders: string): string {
  // A folder in parentheses only groups routes.
  const pattern = JSON.stringify(folders.replaceAll(/\/\([^/]*\)/g, '') || '/')
  return passCommonExports((exports) => `${HOOKS}.watchRouteFile(${exports}, ${pattern})`)
}
