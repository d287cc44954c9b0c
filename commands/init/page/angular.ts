/** Finds the page that `ng build` writes. */
import { posix } from 'node:path'
import { parse } from 'jsonc-parser'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Project } from './project.ts'

interface BuildTarget {
  readonly builder?: string
  readonly options?: {
    readonly outputPath?: string | { readonly base?: string; readonly browser?: string }
    readonly server?: string
  }
}

interface WorkspaceProject {
  readonly projectType?: string
  readonly architect?: { readonly build?: BuildTarget }
  readonly targets?: { readonly build?: BuildTarget }
}

/** The built HTML file of the workspace's first application, relative to the project. */
export function angularPage(project: Project): string {
  const workspace = parse(project.read('angular.json')) as { projects?: Record<string, WorkspaceProject> } | undefined
  const application = Object.entries(workspace?.projects ?? {}).find(([, one]) => one?.projectType === 'application')
  if (application === undefined)
    throw new UsageError('no-such-file', `angular.json in ${project.root} has no project of the type "application".`)
  const [name, { architect, targets }] = application
  const { builder = '', options = {} } = (architect ?? targets)?.build ?? {}
  const output = typeof options.outputPath === 'string' ? { base: options.outputPath } : options.outputPath
  // The older builders write no folder for the browser's files.
  const { base = `dist/${name}`, browser = builder.endsWith(':application') ? 'browser' : '' } = output ?? {}
  // With server rendering, this file is the one that renders in the browser.
  return posix.join(base, browser, options.server === undefined ? 'index.html' : 'index.csr.html')
}
