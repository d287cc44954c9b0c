/** The folder of a build of the latest release, which `.ci/extended` provides. Empty if there is none. */
export const RELEASED_PACKAGE: string = process.env['PETREL_TEST_RELEASED_PACKAGE'] ?? ''
