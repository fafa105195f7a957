# SPDX-License-Identifier: GPL-3.0-or-later
"""What staff have typed. evote keeps the vote itself."""

from django.db import models


class Vote(models.Model):
    name = models.SlugField(primary_key=True, help_text="It becomes part of the address, such as agm-2030.")
    title = models.CharField(max_length=200)
    candidates = models.TextField(help_text="Write one name on each line.")
    seats = models.PositiveSmallIntegerField(default=1)
    opens = models.DateTimeField()
    closes = models.DateTimeField()

    def __str__(self) -> str:
        return str(self.title)
