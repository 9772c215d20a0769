# 0.9.0: a sweep whose -fault had no effect gives status 2. The journals of f92f6d7 do not record that gap.
s|^([3-9]/idle-fault merge: status) 0|\1 2|
