name: simrun hunt
description: Hunt for bugs in a deterministic simulation, keep the corpus between jobs, and upload the failures.

inputs:
  command:
    description: The program and its arguments, with shell quoting.
    required: true
  options:
    description: Options of simrun hunt, with shell quoting.
    default: -for 5m
  name:
    description: Names the corpus and the artifact. Each hunt of a workflow run needs its own.
    default: hunt
  working-directory:
    description: The directory in which the command runs.
    default: .
  strict:
    description: Whether the hunt finishes every costly run at once.
    default: "true"
  upload:
    description: Whether to upload failures.
    default: "true"
  public:
    description: Whether the upload leaves out files of unknown origin, and the secrets that simrun recognises. The reports are always masked. With false, an archive holds the run's environment and every file that it read.
    default: "true"
  include:
    description: Files and directories that a public archive keeps although Git does not track them, with shell quoting.
    default: ""

outputs:
  status:
    description: The exit status of simrun hunt.
    value: ${{ steps.hunt.outputs.status }}
  results:
    description: A directory with junit.xml, report.html, the pages of the finds in report.html.runs, runs.jsonl and hunt.log.
    value: ${{ steps.hunt.outputs.results }}

runs:
  using: composite
  steps:
    - name: Prepare the runner
      shell: bash
      run: '"$GITHUB_ACTION_PATH/prepare.sh"'

    # A cache entry cannot change, so each job saves a new one, and the next job restores the newest.
    - name: Restore the corpus
      id: corpus
      uses: actions/cache/restore@v6
      with:
        path: ${{ runner.temp }}/simrun/${{ inputs.name }}/corpus
        key: simrun:${{ inputs.name }}:${{ github.run_id }}:${{ github.run_attempt }}
        restore-keys: "simrun:${{ inputs.name }}:"

    - name: Hunt
      id: hunt
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        HUNT_NAME: ${{ inputs.name }}
        HUNT_COMMAND: ${{ inputs.command }}
        HUNT_OPTIONS: ${{ inputs.options }}
        HUNT_STRICT: ${{ inputs.strict }}
      run: '"$GITHUB_ACTION_PATH/hunt.sh"'

    - name: Save the corpus
      if: always() && steps.hunt.outputs.results != ''
      uses: actions/cache/save@v6
      with:
        path: ${{ runner.temp }}/simrun/${{ inputs.name }}/corpus
        key: ${{ steps.corpus.outputs.cache-primary-key }}

    - name: Pack the failures
      id: pack
      if: failure() && steps.hunt.outputs.results != '' && inputs.upload == 'true'
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        HUNT_COMMAND: ${{ inputs.command }}
        HUNT_OPTIONS: ${{ inputs.options }}
        HUNT_INCLUDE: ${{ inputs.include }}
        HUNT_PUBLIC: ${{ inputs.public }}
        HUNT_RESULTS: ${{ steps.hunt.outputs.results }}
      run: '"$GITHUB_ACTION_PATH/pack.sh"'

    - name: Upload the failures
      if: failure() && steps.pack.outputs.ready == 'true'
      uses: actions/upload-artifact@v7
      with:
        name: simrun-${{ inputs.name }}-${{ github.run_attempt }}
        path: ${{ steps.hunt.outputs.results }}
