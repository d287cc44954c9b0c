# petrel test with other runners, frameworks and drivers
databases
cp -r .ci/suites "$work/suites"
step 'install runners and frameworks' 600 npm install --silent --ignore-scripts --prefix "$work/suites" || return 0
export PETREL_TEST_SUITE_PACKAGES=$work/suites/node_modules
tests 'runners and frameworks' test/service-checks/in-suite/packages.extended.test.ts test/service-checks/in-suite/stores.system.test.ts test/commands/record/capture.system.test.ts
