"""Random sequences of accidents on real daemons, with the settings of `host add`. `-k seed07` repeats one."""

import pathlib

import pytest

from accident_herd import shop_herd
from accidents import Accidents

SEEDS, ACCIDENTS_PER_SEED = 30, 10
HERD_SIZES = (5, 1, 2, 3, 2, 3)


@pytest.mark.parametrize("seed", range(1, SEEDS + 1), ids="seed{:02}".format)
def test_nothing_is_lost(seed: int, tmp_path: pathlib.Path) -> None:
    with shop_herd(HERD_SIZES[seed % len(HERD_SIZES)], tmp_path, as_host_add=True) as shop:
        Accidents(shop, seed).run(ACCIDENTS_PER_SEED)
