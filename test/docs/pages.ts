import { LIBRARY, projectFiles } from '../tidy/source.ts'

/** The generated pages are left out: they hold declarations, which generated.slow.test.ts checks. */
export const MANUAL_PAGES = projectFiles(['README.md', 'docs'], /\.md$/).filter(
  (path) => !path.startsWith('docs/generated/'),
)

/** The pages outside the manual. The handouts of labs and the example projects have tests of their own. */
export const FURTHER_PAGES = projectFiles(['CHANGELOG.md', 'CONTRIBUTING.md', 'contributing', ...LIBRARY], /\.md$/)
