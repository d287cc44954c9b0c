# Clusters of real 0.9 nodes refuse a node of this version, and keep their data through an upgrade
released_package || return 0
tests 'upgrade from 0.9' --project extended test/released/upgrade
